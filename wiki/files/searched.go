package files

import (
	"strings"

	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
)

// searchNotices says why search misses the text of f, if it does. f must come from the reader's own view.
func (h *Handler) searchNotices(f *page.File) ([]web.Notice, error) {
	if h.NodeInfo.Documents == nil || !f.Live {
		return nil, nil
	}
	if isUnreadFormat(f.Name) {
		return []web.Notice{{Text: h.Lang.T("Search finds only the name of this file: it does not read this format.")}}, nil
	}
	state, err := h.NodeInfo.Documents.StateOf(f.Name.Path())
	if err != nil || state == (filesearch.State{}) {
		return nil, err
	}
	if state.Absent && h.NodeInfo.Shortage() != nil {
		return []web.Notice{{Text: h.Lang.T("This file is missing at this node, which has no room for all files. To find its text, search at another node.")}}, nil
	}
	return []web.Notice{{Text: whyUnsearched(h.Lang, state)}}, nil
}

func whyUnsearched(lang i18n.Language, state filesearch.State) string {
	switch state.Failure {
	case doctext.NoText:
		return lang.T("Search finds only the name of this file: it has no text. Scanned pages are not read.")
	case doctext.Password:
		return lang.T("Search finds only the name of this file: it needs a password.")
	case doctext.TooLong:
		return lang.T("Search finds only the name of this file: it is too long.")
	case doctext.Damaged:
		return lang.T("Search finds only the name of this file: it is damaged, or of another format than its name says.")
	case doctext.PDFsLeftOut:
		return lang.T("Search finds only the name of this file: this node has too little memory to read PDFs.")
	case doctext.Time, doctext.Memory:
		return lang.T("Reading this file for search took too much time or memory. The node will try again later.")
	}
	switch {
	case state.Absent:
		return lang.T("This file is missing at this node. Search will read it when it arrives.")
	case state.Truncated:
		return lang.T("Search finds only some of the text of this file: it is too long, partly damaged, or not saved as UTF-8.")
	}
	return lang.T("Search has yet to read this file.")
}

// isUnreadFormat reports whether name is that of a document whose text people would expect search to find, in vain.
func isUnreadFormat(name page.FileName) bool {
	switch strings.ToLower(extension(name)) {
	case ".doc", ".xls", ".xlsb", ".ppt", ".pps", ".rtf", ".fodt", ".pages", ".numbers", ".epub", ".eml", ".msg", ".html", ".htm":
		return true
	}
	return false
}

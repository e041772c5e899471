package importer

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/docx"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/pandoc"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/page"
)

// isWord reports whether a file is a Word document, by its name. Word's lock files begin with "~$".
func isWord(file string) bool {
	return strings.EqualFold(path.Ext(file), ".docx") && !strings.HasPrefix(path.Base(file), "~$")
}

// addDocuments makes a page of each Word document among the attachments, which it remains. One that cannot be
// converted is an error only if the source has nothing else.
func (im *Import) addDocuments(ctx context.Context) error {
	f := im.folder
	documents := slices.DeleteFunc(slices.Clone(f.files), func(s source) bool { return !isWord(s.file) })
	if len(documents) == 0 || f.web.exported { // Confluence's are attachments of its pages
		return nil
	}
	alone := len(f.pages) == 0 && len(f.files) == len(documents)
	program, err := pandoc.Find(ctx)
	if errors.Is(err, pandoc.ErrMissing) && !alone {
		f.warnings = append(f.warnings, fmt.Sprintf("Word documents arrive only as files: %v", err))
		return nil
	}
	if err != nil {
		return err
	}
	defer program.Close()
	taken := map[string]bool{}
	for _, s := range f.pages {
		taken[s.name] = true
	}
	for i, s := range documents {
		err := im.addDocument(ctx, program, s, taken)
		_, refused := errors.AsType[*pandoc.Refusal](err)
		switch {
		case err == nil, isRefusal(err): // check reports a refused file
		case refused && (!alone || len(documents) > 1):
			f.warnings = append(f.warnings, fmt.Sprintf("%s arrives only as a file: %v", s.file, err))
		default:
			return err
		}
		im.options.Progress("converting", i+1, len(documents))
	}
	return nil
}

func (im *Import) addDocument(ctx context.Context, program *pandoc.Program, s source, taken map[string]bool) error {
	f := im.folder
	name, err := page.ParseName(strings.TrimSpace(strings.TrimSuffix(s.name, path.Ext(s.name))))
	if err != nil {
		return &pandoc.Refusal{Why: err.Error()}
	}
	if taken[string(name)] {
		return &pandoc.Refusal{Why: fmt.Sprintf("another file is the page %q", name)}
	}
	if _, err := f.hashFile(s.file); err != nil { // it refuses secrets
		return err
	}
	file, size, err := f.open(s.file)
	if err != nil {
		return err
	}
	defer file.Close()
	document, err := docx.Convert(ctx, program, file, size, f.addPicture)
	if err != nil {
		return err
	}
	if err := secret.CheckText([]byte(document.Markdown)); err != nil {
		return &pandoc.Refusal{Why: err.Error()}
	}
	for reason, n := range document.Dropped {
		f.drop(reason, s.file, n)
	}
	taken[string(name)] = true
	item := &api.ImportItem{Path: string(name), Text: document.Markdown, Author: im.options.Author, Summary: im.options.Summary}
	im.history.tips = append(im.history.tips, item)
	return nil
}

package web

import (
	"cmp"
	"html/template"
	"net/url"
	"path"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// functions returns what templates can call, besides the functions of package i18n.
func (w *Writer) functions() template.FuncMap {
	return template.FuncMap{
		"asset": w.Asset, "icon": w.icon, "initial": initial, "standsFor": StandsFor, "address": route.PagePath,
		"translated": func(file string) string { return w.Asset(translatedFile(w.lang, file)) },
		"ago":        w.ago, "moment": w.moment, "day": w.day, "full": w.full,
		"folderAt": folderAt, "backlog": w.backlog, "linkOf": func(e MeshEdge) MeshLink { return e.link },
		"adminMenu": adminMenu,
		"what":      func(r Revision) string { return r.what(w.lang) },
	}
}

// StandsFor returns the folder of an index page, to which its address leads, and any other name as it is.
func StandsFor(name string) string {
	folder, last := path.Split(name)
	if folder != "" && (last == "index" || last == "_index" || last == "README") {
		return strings.TrimSuffix(folder, "/")
	}
	return name
}

// folderAt returns the folder of the page or file at an address of this wiki, or "" for one at the top level.
func folderAt(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	folder, _ := path.Split(strings.TrimPrefix(u.Path, "/-/files/"))
	return strings.Trim(folder, "/")
}

// icon returns the picture of a name in icons.svg.
func (w *Writer) icon(name string) template.HTML {
	return template.HTML(`<svg class="i" aria-hidden="true"><use href="` + w.addresses["icons.svg"] + "#i-" + name + `"/></svg>`)
}

// The next three return an element time, which times.js rewrites for the reader's zone.

func (w *Writer) ago(t Time) template.HTML {
	return timeElement(t, `title="`+w.full(t)+`"`, w.lang.Date(t.at))
}

func (w *Writer) moment(t Time) template.HTML { return timeElement(t, "data-moment", w.full(t)) }

func (w *Writer) day(t Time) template.HTML {
	return timeElement(t, `data-day title="`+w.full(t)+`"`, w.lang.Date(t.at))
}

func timeElement(t Time, attribute, text string) template.HTML {
	return template.HTML(`<time datetime="` + t.Machine() + `" ` + attribute + ">" + text + "</time>")
}

// full is [Time.Full] in the writer's language.
func (w *Writer) full(t Time) string {
	if w.lang == i18n.English {
		return t.Full()
	}
	return w.lang.Date(t.at) + " " + t.Clock() + " UTC"
}

// backlog is [api.Backlog.Describe] in the writer's language.
func (w *Writer) backlog(b *api.Backlog) string {
	switch {
	case w.lang == i18n.English || b == nil:
		return w.lang.Explain(b.Describe())
	case b.Commits == 0 && b.Files == 0:
		return w.lang.T("no commits")
	}
	minutes := int(api.Seconds(b.Time).Minutes()) + 1
	return w.lang.T("commits: %d, files: %d (%d KiB), under %d min", b.Commits, b.Files, (b.FileBytes+1023)/1024, minutes)
}

// what is [Revision.What] in a language.
func (r Revision) what(lang i18n.Language) string {
	switch {
	case r.Summary != "":
		return r.Summary
	case r.Deleted:
		return lang.T("Deleted")
	case r.From != "":
		return lang.T("Renamed from “%s”", r.From)
	case r.First:
		return lang.T("First version")
	}
	return cmp.Or(r.Change, lang.T("Edited"))
}

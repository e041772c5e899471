// Package setting holds the settings that are the same on all nodes of a wiki. They are one record, so the
// last change wins. Settings of a single node are flags of erwik serve instead.
package setting

import (
	_ "embed"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

const key = "wiki"

//go:embed settings.html
var settingsHTML string

var renderSettings = route.Template[view](settingsHTML)

// view is what settings.html shows.
type view struct {
	api.Settings
	Saved bool
}

// Table is safe for concurrent use.
type Table struct{ records *record.Table[api.Settings] }

// Open returns the settings in a store. Close them before the store.
func Open(store *storage.Store) Table { return Table{record.Open[api.Settings](store, "settings")} }

// Close stops following the store.
func (t Table) Close() error { return t.records.Close() }

// LineBreaks reports whether single line breaks are shown. It is false while the store cannot be read.
func (t Table) LineBreaks() bool {
	r, err := t.records.Get(key)
	return err == nil && r.Value.LineBreaks
}

// ReadersComment reports whether users can comment on pages that they may only read. It is false while the store
// cannot be read.
func (t Table) ReadersComment() bool {
	r, err := t.records.Get(key)
	return err == nil && r.Value.ReadersComment
}

// Routes returns the API of the settings, and their page.
func (t Table) Routes() []route.Route {
	return []route.Route{{
		Method: "GET", Path: route.V1 + "settings", Permission: authz.ReadSome, Summary: "Reads the settings of the wiki.",
		Handler: route.Returns(func(route.Call) (api.Settings, error) {
			r, err := t.records.Get(key)
			return r.Value, err
		}),
	}, {
		Method: "PUT", Path: route.V1 + "settings", Permission: authz.Admin, Summary: "Replaces the settings of the wiki.",
		Handler: route.JSON(func(c route.Call, s api.Settings) (api.Settings, error) { return s, t.records.Put(c.Context(), key, s) }),
	}, {
		Method: "GET", Path: pagePath, Permission: authz.Admin, Summary: "Shows the settings of the wiki.", Handler: route.HTML(t.page),
	}, {
		Method: "POST", Path: pagePath, Permission: authz.Admin, Summary: "Takes the settings of the wiki from a form.",
		Handler: route.Handler{Serve: t.save, Request: route.FormBody()},
	}}
}

const pagePath = "/-/settings"

func (t Table) page(c route.Call) (route.Page, error) {
	r, err := t.records.Get(key)
	if err != nil {
		return route.Page{}, err
	}
	c.NoStore()
	body, err := renderSettings(c.Language(), view{r.Value, route.IsSet(c.Query("saved"))})
	return route.Page{Title: c.Language().T("Settings of the wiki"), Body: body}, err
}

func (t Table) save(c route.Call) error {
	form, err := c.Form()
	if err != nil {
		return err
	}
	settings := api.Settings{LineBreaks: form.Has("line_breaks"), ReadersComment: form.Has("readers_comment")}
	if err := t.records.Put(c.Context(), key, settings); err != nil {
		return err
	}
	c.Redirect(pagePath + "?saved=1")
	return nil
}

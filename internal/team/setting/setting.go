// Package setting holds the settings that are the same on all nodes of a wiki. They are one record, so the
// last change wins. Settings of a single node are flags of erwik serve instead.
package setting

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

const key = "wiki"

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

// Routes returns the API of the settings.
func (t Table) Routes() []route.Route {
	return []route.Route{{
		Method: "GET", Path: route.V1 + "settings", Permission: route.ReadSome, Summary: "Reads the settings of the wiki.",
		Handler: route.Returns(func(route.Call) (api.Settings, error) {
			r, err := t.records.Get(key)
			return r.Value, err
		}),
	}, {
		Method: "PUT", Path: route.V1 + "settings", Permission: route.Admin, Summary: "Replaces the settings of the wiki.",
		Handler: route.JSON(func(c route.Call, s api.Settings) (api.Settings, error) { return s, t.records.Put(c.Context(), key, s) }),
	}}
}

package wiki

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/pagequery"
	"github.com/erwik/erwik/wiki/property"
	"github.com/erwik/erwik/wiki/server"
)

// This file serves what the editor's forms for properties and tables ask.

// maxPropertyChanges is how many changes one request may have.
const maxPropertyChanges = 100

func (h *Handler) listProperties(c route.Call) (list api.List[api.PropertyUse], err error) {
	view := h.For(c.Principal())
	if !pagequery.Await(c.Context(), view) {
		c.Warn(pagequery.Incomplete)
	}
	folder, err := pagequery.Open(view, "/"+c.Query("in"), "", pagequery.MaxSampled)
	if err != nil {
		return list, err
	}
	c.NoStore()
	return api.ListOf(pagequery.Uses(folder.Pages), ""), nil
}

func (h *Handler) changeProperties(c route.Call, request api.PropertiesRequest) (result api.Properties, err error) {
	if len(request.Text) > page.MaxText {
		return result, server.ErrBodyTooLarge
	}
	if len(request.Changes) > maxPropertyChanges {
		return result, api.BadRequest("body", "a list has more than %d entries", maxPropertyChanges)
	}
	leave, err := h.Limits.Previews.Enter(c.Context(), h.ClientOf(c.R))
	if err != nil {
		return result, err
	}
	defer leave()
	text := []byte(request.Text)
	for _, change := range request.Changes {
		if change.Remove {
			text, err = property.Remove(text, change.Name)
		} else {
			text, err = property.Set(text, change.Name, change.Values...)
		}
		if err != nil {
			return result, err
		}
	}
	c.NoStore()
	return api.Properties{Text: string(text), Properties: api.Map(property.Read(text).All, describeProperty)}, nil
}

func describeProperty(p property.Property) api.Property {
	values := append([]string{}, p.Values...)
	return api.Property{Name: p.Name, Values: values, List: p.IsList || len(values) > 1, Technical: p.IsTechnical(), Nested: p.IsNested}
}

package api

import (
	"net/url"
)

// Property is a property of a page.
type Property struct {
	Name   string   `json:"name"`
	Values []string `json:"values"`
	// List is set if the page writes the values as a list, even one or none.
	List bool `json:"list,omitempty"`
	// Technical is set for what site generators read, and readers see folded.
	Technical bool `json:"technical,omitempty"`
	// Nested is set for a value with parts of its own, which only the source can change.
	Nested bool `json:"nested,omitempty"`
}

// PropertiesRequest is the body of POST properties. Without changes, it only asks for the properties of the text.
type PropertiesRequest struct {
	Text    string           `json:"text"`
	Changes []PropertyChange `json:"changes,omitempty"` // applied in order
}

// PropertyChange sets a property, or removes it.
type PropertyChange struct {
	Name   string   `json:"name"`
	Values []string `json:"values,omitempty"` // none leaves the property empty; several make it a list
	Remove bool     `json:"remove,omitempty"`
}

// Properties is the response of POST properties.
type Properties struct {
	Text       string     `json:"text"` // differs from that of the request only in the changed values
	Properties []Property `json:"properties"`
}

// PropertyUse is an item of GET properties: a name that pages use, with its commonest values.
type PropertyUse struct {
	Name   string   `json:"name"`
	Pages  int      `json:"pages"`
	Values []string `json:"values"`
	Dates  bool     `json:"dates,omitempty"` // most of its values are dates
	List   bool     `json:"list,omitempty"`  // some page has several values
}

// PageFilter is what a pages block says. A preview has it in the attribute data-filter of the table.
type PageFilter struct {
	In         string      `json:"in"`
	Where      []Condition `json:"where"`
	Show       []string    `json:"show"`
	Sort       string      `json:"sort"`
	Descending bool        `json:"descending"`
	Limit      int         `json:"limit"` // 0 if the block states none
}

// Condition compares a property with a value.
type Condition struct {
	Name     string `json:"name"`
	Operator string `json:"operator"` // =, !=, <, <=, > or >=
	Value    string `json:"value"`
}

// ReviewedPage is a page that has a date for its next review.
type ReviewedPage struct {
	Path, Title string
	Owners      []string // as typed, without an @ or the brackets of a link
	Due         string   // as in ISO 8601
}

// PageQuery holds the parameters of GET pages that filter by properties, as they are typed.
type PageQuery struct {
	In    string   `json:"in,omitempty" jsonschema:"only the pages below this folder"`
	Where []string `json:"where,omitempty" jsonschema:"conditions on properties that must all hold, such as: status != retired; review < today"`
	Show  []string `json:"show,omitempty" jsonschema:"the properties to return; with a filter, the default is all"`
	Sort  string   `json:"sort,omitempty" jsonschema:"a property to sort by, perhaps followed by desc"`
}

// AddTo adds the parameters to a query, if there are any.
func (q PageQuery) AddTo(query url.Values) {
	if q.In == "" && q.Sort == "" && len(q.Where) == 0 && len(q.Show) == 0 {
		return
	}
	query.Set("in", q.In)
	query.Set("sort", q.Sort)
	query["where"], query["show"] = q.Where, q.Show
}

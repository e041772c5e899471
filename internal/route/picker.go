package route

import "net/url"

// PickerPath is the address of the screen in which people choose a page or folder.
const PickerPath = "/-/choose"

// Picker describes the field of a form that this screen fills. The form links to [Picker.Address] with the attribute
// data-picker. A script then shows the screen in a dialog. Without scripts, the choice leads back to the form.
type Picker struct {
	Form     string // its address, which takes the choice as a parameter
	Field    string // the name of that parameter; the top of the wiki is "/"
	In       string // the folder that is listed
	Without  string // a page or folder that is left out, with all below it
	IsParent bool   // the choice is where a page will lie, which may be a new folder
}

// PickerIn is the inverse of [Picker.Address].
func PickerIn(query url.Values) Picker {
	return Picker{
		Form: LocalPath(query.Get("form")), Field: query.Get("field"), In: query.Get("in"),
		Without: query.Get("without"), IsParent: query.Has("parent"),
	}
}

// Query returns the parameters of the screen.
func (p Picker) Query() url.Values {
	query := url.Values{"form": {p.Form}, "field": {p.Field}, "in": {p.In}}
	if p.Without != "" {
		query.Set("without", p.Without)
	}
	if p.IsParent {
		query.Set("parent", "")
	}
	return query
}

// Address returns that of the screen.
func (p Picker) Address() string { return PickerPath + "?" + p.Query().Encode() }

package api

// Order is how editors have arranged the tree by hand. It is never changed: a new order is a new value.
type Order struct {
	// First has, by folder, the names of the entries that come before all others. "" is the top of the wiki.
	First map[string][]string
}

// Of returns the first entries of a folder. The nil order has none.
func (o *Order) Of(folder string) []string {
	if o == nil {
		return nil
	}
	return o.First[folder]
}

// OrderRequest puts a page or folder beside another one of its folder. It sets one of Before and After.
type OrderRequest struct {
	Path   string `json:"path" jsonschema:"required"`
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
}

// Favourite is a page that a user keeps at hand.
type Favourite struct {
	Path string `json:"path"`
}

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

// MaxArranged is how many entries of a folder can be arranged, and how many one [ArrangeRequest] may name in all.
const MaxArranged = 1000

// FolderOrder is an item of GET order.
type FolderOrder struct {
	Folder string   `json:"folder"` // "" is the top of the wiki
	Names  []string `json:"names"`  // of the entries that come first, without the folder
}

// ArrangeRequest is the body of PUT order.
type ArrangeRequest struct {
	Folders []FolderOrder `json:"folders"`
	// Overwrite also replaces an order that the new one would undo.
	Overwrite bool `json:"overwrite,omitempty"`
}

// ArrangeResponse names the folders that have not got the order of an [ArrangeRequest].
type ArrangeResponse struct {
	Kept    []string `json:"kept,omitempty"`    // they are arranged in another way
	Refused []string `json:"refused,omitempty"` // the caller may not write them
}

// Favourite is a page that a user keeps at hand.
type Favourite struct {
	Path string `json:"path"`
}

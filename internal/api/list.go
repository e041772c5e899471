package api

// List is one page of a list.
type List[Item any] struct {
	Items []Item  `json:"items"`
	Next  *string `json:"next"` // the cursor of the next page, or null at the end
}

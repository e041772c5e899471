package api

// List is one page of a list.
type List[Item any] struct {
	Items []Item  `json:"items"`
	Next  *string `json:"next" jsonschema:"nullable"` // the cursor of the next page, or null at the end
}

// ListOf returns a page of a list, whose items are never null. next is empty at the end.
func ListOf[Item any](items []Item, next string) List[Item] {
	list := List[Item]{Items: items}
	if items == nil {
		list.Items = []Item{}
	}
	if next != "" {
		list.Next = &next
	}
	return list
}

// Map converts each item. The result is never nil, so it is encoded as an array.
func Map[From, To any](items []From, convert func(From) To) []To {
	all := make([]To, len(items))
	for i, item := range items {
		all[i] = convert(item)
	}
	return all
}

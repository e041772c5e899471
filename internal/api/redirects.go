package api

// Redirects tells whoever creates a page or file where it takes the place of another one.
type Redirects struct {
	// Pages are those that the caller may read, and whose links, embeds or macros now lead to the new name.
	Pages []string `json:"pages,omitempty"`
	// Incomplete is set if a limit was reached, so that there may be others.
	Incomplete bool `json:"incomplete,omitempty"`
}

// IsZero reports whether there is nothing to tell.
func (r Redirects) IsZero() bool { return len(r.Pages) == 0 && !r.Incomplete }

package authz

import (
	"net/url"
	"strings"
)

// GuestPath shows the page of a guest link. The page's files lie below it.
const GuestPath = "/-/guest"

// GuestKey is the query parameter with the secret of a guest link. It is no part of the path, because paths are logged.
const GuestKey = "key"

// GuestLinkID returns the part of a key that is no secret. A key is that ID, a hyphen and a random text.
func GuestLinkID(key string) string {
	id, _, _ := strings.Cut(key, "-")
	return id
}

// GuestAddress returns the address of a guest's page, or of the file with this last part of its name.
func GuestAddress(key, file string) string {
	address := url.URL{Path: GuestPath, RawQuery: url.Values{GuestKey: {key}}.Encode()}
	if file != "" {
		address.Path += "/" + file
	}
	return address.String()
}

// Guests knows the guest links.
type Guests interface {
	// AdmitGuest returns what the secret of a link may read at this moment, or a refusal.
	AdmitGuest(key string) (GuestPass, error)
}

// GuestPass is what a guest may read: the current text of one page, and some current files.
type GuestPass struct {
	Page string
	// Covers reports whether a name, which for a file begins with "-/files/", may be one of those files. The text must also name it.
	Covers func(name string) bool
}

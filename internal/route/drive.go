package route

import (
	"net/http"
	"strings"
)

// Drive is the address of the top folder in WebDAV, without its last slash.
const Drive = "/-/dav"

// MethodPropfind lists a folder in WebDAV.
const MethodPropfind = "PROPFIND"

// IsDrive reports whether a path is served by WebDAV.
func IsDrive(path string) bool { return path == Drive || strings.HasPrefix(path, Drive+"/") }

// Reads reports whether a method only reads pages, files or lists.
func Reads(method string) bool {
	return method == http.MethodGet || method == http.MethodHead || method == MethodPropfind
}

// TakePasswordAsToken lets git and the clients of WebDAV send a token as a password, because they know no other way.
func TakePasswordAsToken(r *http.Request) {
	if _, password, ok := r.BasicAuth(); ok {
		r.Header.Set("Authorization", "Bearer "+password)
	}
}

package js

import (
	"net/url"
	"strings"

	"github.com/dop251/goja"
	whatwg "github.com/nlnwa/whatwg-url/url"
)

// parseURL returns the parts of an address by their names in JavaScript, or null if it is invalid. base may be empty.
func (in *invocation) parseURL(address, base string) goja.Value {
	u, err := whatwg.ParseRef(base, address)
	if err != nil {
		return goja.Null()
	}
	return in.urlParts(u)
}

// changeURL returns the parts of a valid address after one was set. An invalid value changes nothing, as in browsers.
func (in *invocation) changeURL(address, part, value string) goja.Value {
	u, err := whatwg.Parse(address)
	in.throw(err)
	setters := map[string]func(string){
		"protocol": u.SetProtocol, "username": u.SetUsername, "password": u.SetPassword, "host": u.SetHost, "hostname": u.SetHostname,
		"port": u.SetPort, "pathname": u.SetPathname, "search": u.SetSearch, "hash": u.SetHash,
	}
	setters[part](value)
	return in.urlParts(u)
}

func (in *invocation) urlParts(u *whatwg.Url) goja.Value {
	origin := "null"
	if u.IsSpecialScheme() && u.Scheme() != "file" {
		origin = u.Protocol() + "//" + u.Host()
	}
	parts := in.vm.NewObject()
	for name, value := range map[string]string{
		"href": u.Href(false), "origin": origin, "protocol": u.Protocol(), "username": u.Username(), "password": u.Password(),
		"host": u.Host(), "hostname": u.Hostname(), "port": u.Port(), "pathname": u.Pathname(), "search": u.Search(), "hash": u.Hash(),
	} {
		parts.Set(name, value)
	}
	return parts
}

// decodeParameter reads a name or value of a query. A stray percent sign stands for itself.
func decodeParameter(text string) string {
	decoded, _ := url.QueryUnescape(escapeLiterals(text)) // no invalid escape is left
	return decodeUTF8([]byte(decoded))
}

// encodeParameter writes a name or value of a query as forms do.
func encodeParameter(text string) string {
	return strings.NewReplacer("%2A", "*", "~", "%7E").Replace(url.QueryEscape(text))
}

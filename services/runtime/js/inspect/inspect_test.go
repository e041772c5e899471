package inspect

import (
	"fmt"
	"testing"
)

func TestScript(t *testing.T) {
	for source, want := range map[string]string{ // module, lacking
		`function handle(r) { return r.fetch + "require" }`:                          "{false []}",
		`function fetch() {} const handle = (process) => fetch(process)`:             "{false []}",
		`if (typeof module !== "undefined") module.exports = {}; typeof URL`:         "{false []}",
		"\ufeffconst handle = async () => 1":                                         "{false []}",
		`function handle() { return () => btoa("") }`:                                "{false []}",
		`export default { fetch() { return Buffer.from(process.env.X) } }`:           "{true [Buffer process]}",
		`import x from "hono"; export default x`:                                     `{true [import of "hono"]}`,
		`crypto.subtle.encrypt(); crypto.subtle.sign(); n.toLocaleString("de-DE")`:   "{false [crypto.subtle.encrypt toLocaleString with a locale]}",
		`const crypto = own(); crypto.subtle.encrypt(); new Date().toLocaleString()`: "{false []}",
		`crypto.subtle.importKey("raw", k, {name: "Ed25519"}, false, [])`:            "{false [crypto.subtle with Ed25519]}",
		`(`: "{false []}",
	} {
		if got := fmt.Sprint(Script(source)); got != want {
			t.Errorf("%s: %s, want %s", source, got, want)
		}
	}
}

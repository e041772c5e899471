package inspect

import (
	"fmt"
	"testing"
)

func TestScript(t *testing.T) {
	for source, want := range map[string]string{ // module, web, lacking
		`function handle(r) { return r.fetch + "require" }`:                          "{false false []}",
		`function fetch() {} const handle = (process) => fetch(process)`:             "{false false []}",
		`if (typeof module !== "undefined") module.exports = {}; typeof URL`:         "{false false []}",
		`async function handle() {}`:                                                 "{false true []}",
		"\ufeffconst handle = async () => 1":                                         "{false true []}",
		`function handle() { return () => btoa("") }`:                                "{false true []}",
		`export default { fetch() { return Buffer.from(process.env.X) } }`:           "{true true [Buffer process]}",
		`import x from "hono"; export default x`:                                     `{true true [import of "hono"]}`,
		`crypto.subtle.encrypt(); crypto.subtle.sign(); n.toLocaleString("de-DE")`:   "{false true [crypto.subtle.encrypt toLocaleString with a locale]}",
		`const crypto = own(); crypto.subtle.encrypt(); new Date().toLocaleString()`: "{false false []}",
		`function handle() { return Promise.resolve("") }`:                           "{false true []}",
		`crypto.subtle.importKey("raw", k, {name: "Ed25519"}, false, [])`:            "{false true [crypto.subtle with Ed25519]}",
		`(`: "{false false []}",
	} {
		if got := fmt.Sprint(Script(source)); got != want {
			t.Errorf("%s: %s, want %s", source, got, want)
		}
	}
}

package js

import (
	"bytes"
	"cmp"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	_ "embed"
	"encoding/base64"
	"errors"
	"hash"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/dop251/goja"
	"golang.org/x/text/encoding/unicode"
)

// The APIs of the web. url.js and web.js have their shape, and this file, url.go and fetch.go do their work.

var (
	//go:embed url.js
	urlSource string
	//go:embed web.js
	webSource string
	//go:embed extras.js
	extrasSource string
)

// mentionsWeb matches the scripts that get these APIs. The others are spared their cost, which each call has anew.
var mentionsWeb = regexp.MustCompile(`URL|Text(En|De)coder|atob|btoa|crypto|fetch|Headers|Request|Response|(set|clear)Timeout|queueMicrotask`)

// mentionsExtras matches the scripts that also get extras.js.
var mentionsExtras = regexp.MustCompile(`localeCompare|console\s*\.\s*(assert|clear|count|dir|group|table|time|trace)`)

// compileWeb returns the programs that a script needs, of which there may be none.
func compileWeb(script string) ([]*goja.Program, error) {
	needsExtras := mentionsExtras.MatchString(script)
	if !needsExtras && !mentionsWeb.MatchString(script) {
		return nil, nil
	}
	urls, urlErr := goja.Compile("url.js", urlSource, true)
	rest, err := goja.Compile("web.js", webSource, true)
	if !needsExtras {
		return []*goja.Program{urls, rest}, errors.Join(urlErr, err)
	}
	extras, extrasErr := goja.Compile("extras.js", extrasSource, true)
	return []*goja.Program{extras, urls, rest}, errors.Join(extrasErr, urlErr, err)
}

// bindWeb defines the globals, and returns what the last program has for the handler.
func (in *invocation) bindWeb(programs []*goja.Program) (*goja.Object, error) {
	vm := in.vm
	in.loop.bindTimers()
	natives := vm.NewObject()
	natives.Set("send", in.send)
	natives.Set("encode", func(text string) goja.ArrayBuffer { return vm.NewArrayBuffer([]byte(text)) })
	natives.Set("decode", decodeUTF8)
	natives.Set("isUTF8", utf8.Valid)
	natives.Set("atob", in.atob)
	natives.Set("btoa", in.btoa)
	natives.Set("randomize", func(bytes []byte) { rand.Read(bytes) })
	natives.Set("digest", func(name string, data []byte) goja.ArrayBuffer { return in.sum(in.hashNamed(name)(), data) })
	natives.Set("hmac", func(name string, key, data []byte) goja.ArrayBuffer {
		return in.sum(hmac.New(in.hashNamed(name), key), data)
	})
	natives.Set("equal", hmac.Equal)
	natives.Set("compare", new(comparer).compare)
	natives.Set("parseURL", in.parseURL)
	natives.Set("changeURL", in.changeURL)
	natives.Set("decodeParameter", decodeParameter)
	natives.Set("encodeParameter", encodeParameter)
	var value goja.Value
	for _, program := range programs {
		function, err := vm.RunProgram(program)
		if err != nil {
			return nil, err
		}
		install, _ := goja.AssertFunction(function)
		if value, err = install(goja.Undefined(), natives); err != nil {
			return nil, err
		}
	}
	return value.ToObject(vm), nil
}

// adapt calls a function that web.js has returned.
func (in *invocation) adapt(name string, arguments ...goja.Value) goja.Value {
	call, _ := goja.AssertFunction(in.adapter.Get(name))
	value, err := call(goja.Undefined(), arguments...)
	if err != nil {
		panic(err)
	}
	return value
}

// webRequest returns the request as a Request. Its address is the one that the caller has used, without the prefix of the gateway.
func (in *invocation) webRequest(body []byte) goja.Value {
	r, vm := in.request, in.vm
	scheme, host := cmp.Or(r.Header.Get("X-Forwarded-Proto"), "http"), cmp.Or(r.Header.Get("X-Forwarded-Host"), r.Host)
	address := vm.ToValue(scheme + "://" + host + r.URL.RequestURI())
	return in.adapt("request", vm.ToValue(r.Method), address, in.headerPairs(r.Header), vm.ToValue(vm.NewArrayBuffer(body)))
}

// decodeUTF8 replaces invalid bytes as browsers do.
func decodeUTF8(data []byte) string {
	if !utf8.Valid(data) {
		data, _ = unicode.UTF8.NewDecoder().Bytes(data) // it never fails
	}
	return string(data)
}

func (in *invocation) hashNamed(name string) func() hash.Hash {
	create, ok := map[string]func() hash.Hash{"SHA-1": sha1.New, "SHA-256": sha256.New, "SHA-384": sha512.New384, "SHA-512": sha512.New}[name]
	if !ok {
		panic(in.vm.NewTypeError("crypto: want the hash SHA-1, SHA-256, SHA-384 or SHA-512, not %.30s", name))
	}
	return create
}

func (in *invocation) sum(h hash.Hash, data []byte) goja.ArrayBuffer {
	h.Write(data)
	return in.vm.NewArrayBuffer(h.Sum(nil))
}

func (in *invocation) btoa(text string) string {
	data := make([]byte, 0, len(text))
	for _, char := range text {
		if char > 0xff {
			panic(in.vm.NewTypeError("btoa: the text has a character beyond Latin-1; encode it with TextEncoder first"))
		}
		data = append(data, byte(char))
	}
	return base64.StdEncoding.EncodeToString(data)
}

func (in *invocation) atob(text string) string {
	text = strings.NewReplacer(" ", "", "\t", "", "\n", "", "\f", "", "\r", "").Replace(text)
	encoding := base64.RawStdEncoding
	if strings.HasSuffix(text, "=") {
		encoding = base64.StdEncoding
	}
	data, err := encoding.DecodeString(text)
	if err != nil {
		panic(in.vm.NewTypeError("atob: the text is not base64"))
	}
	var latin bytes.Buffer
	for _, b := range data {
		latin.WriteRune(rune(b))
	}
	return latin.String()
}

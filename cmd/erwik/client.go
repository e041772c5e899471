package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/wiki/page"
)

// request is a call of the API.
type request struct {
	method string
	path   string // below /-/api/v1/, escaped
	query  url.Values
	body   any
	key    string // operator key or edit token
}

// api returns the client for the node. Without an operator key, it sends the edit token.
func (a *app) api(key string) *apiclient.Client {
	return &apiclient.Client{URL: a.node, Key: cmp.Or(key, a.getenv("ERWIK_EDIT_TOKEN")), Advise: a.hint}
}

// call sends a JSON request, and returns the JSON answer.
func (a *app) call(ctx context.Context, r request) (raw json.RawMessage, err error) {
	if r.body == nil {
		_, raw, err = apiclient.Do[json.RawMessage](ctx, a.api(r.key), apiclient.Request{Method: r.method, Path: apiclient.Prefix + r.path, Query: r.query})
	} else {
		_, raw, err = apiclient.Send[json.RawMessage](ctx, a.api(r.key), r.method, r.path, r.body)
	}
	return raw, err
}

// get decodes the answer of a GET request into v.
func (a *app) get(ctx context.Context, path string, query url.Values, v any) (json.RawMessage, error) {
	text, err := a.call(ctx, request{method: http.MethodGet, path: path, query: query})
	if err == nil && v != nil {
		err = a.decode(text, v)
	}
	return text, err
}

func (a *app) decode(text json.RawMessage, v any) error {
	if err := json.Unmarshal(text, v); err != nil {
		return fmt.Errorf("read the answer of %s: %w", a.node, err)
	}
	return nil
}

// print prints an answer as JSON if --json is set, otherwise as text.
func (a *app) print(raw json.RawMessage, format string, args ...any) error {
	if a.json {
		return a.printJSON(raw)
	}
	_, err := fmt.Fprintf(a.stdout, format, args...)
	return err
}

func (a *app) printJSON(v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return fmt.Errorf("encode: %w", err)
	}
	_, err = fmt.Fprintf(a.stdout, "%s\n", text)
	return err
}

// pagePath escapes a page name for a URL.
func pagePath(name string) string {
	segments := strings.Split(name, "/")
	for i, s := range segments {
		segments[i] = url.PathEscape(s)
	}
	return strings.Join(segments, "/")
}

// short returns the first digits of a commit hash.
func short(hash string) string { return hash[:min(len(hash), 10)] }

func localTime(t time.Time) string { return t.Local().Format("2006-01-02 15:04") }

func author(getenv func(string) string) string {
	for _, name := range []string{"ERWIK_AUTHOR", "USER"} {
		if v := getenv(name); v != "" {
			return v
		}
	}
	return ""
}

// readText reads the text of a page. By default it refuses an empty text, because a
// broken pipe must not clear a page.
func readText(a *app, args []string, allowEmpty bool) ([]byte, error) {
	text, err := readInput(a, args)
	if err != nil {
		return nil, fmt.Errorf("read text: %w", err)
	}
	if text = page.PlainText(text); !utf8.Valid(text) {
		return nil, errNotUTF8
	}
	if len(bytes.TrimSpace(text)) == 0 && !allowEmpty {
		return nil, errors.New("nothing was saved, because the text is empty. To save an empty page, add --allow-empty. To delete it: erwik page rm")
	}
	return text, nil
}

func readInput(a *app, args []string) ([]byte, error) {
	if len(args) == 0 || args[0] == "-" {
		if f, ok := a.stdin.(*os.File); ok && terminal(f) && len(args) == 0 {
			fmt.Fprintln(a.stderr, "reading from the terminal; press Ctrl-D to finish")
		}
		return io.ReadAll(a.stdin)
	}
	return os.ReadFile(args[0])
}

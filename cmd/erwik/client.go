package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

func (a *app) printWarnings(warnings []string) {
	for _, warning := range warnings {
		fmt.Fprintln(a.stderr, "warning:", warning)
	}
}

// warnOfLag says once that a node is catching up, if that concerns what was read at a path of the API.
func (a *app) warnOfLag(path string) {
	resource, _, _ := strings.Cut(strings.TrimPrefix(path, apiclient.Prefix), "/")
	switch resource {
	case "search", "pages", "files", "history", "blame", "conflicts", "merges", "proposals":
		a.lagWarning.Do(func() {
			fmt.Fprintln(a.stderr, "warning: the node is catching up, so this may be incomplete or old; try again later")
		})
	}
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

// shortHash is short for a commit that may be absent.
func shortHash(commit *storage.Hash) string {
	if commit == nil {
		return ""
	}
	return short(commit.String())
}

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
func (a *app) readText(args []string, allowEmpty bool) ([]byte, error) {
	text, err := a.readInput(args)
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

func (a *app) readInput(args []string) ([]byte, error) {
	if len(args) == 0 || args[0] == "-" {
		if f, ok := a.stdin.(*os.File); ok && terminal(f) && len(args) == 0 {
			fmt.Fprintln(a.stderr, "reading from the terminal; press Ctrl-D to finish")
		}
		return io.ReadAll(a.stdin)
	}
	return os.ReadFile(args[0])
}

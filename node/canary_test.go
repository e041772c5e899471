package node

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage"
)

// All that is hidden contains canaryName or canaryText. Requests may name the first, and responses repeat it.
const (
	canaryName, canaryText = "zqcanary", "zqsecret"
	missingName            = "zqabsent"
	canaryPage             = "Vault/" + canaryName
)

// plantCanary fills the folder Vault, ties it to open pages in every way, and returns a commit in it.
func plantCanary(c caller) (commit string) {
	text := "---\naliases: [Nickname]\n" + canaryText + ": " + canaryText + "\nreview: 2001-01-01\n---\n# Plan " + canaryText + "\n\n#" + canaryText + " walrus " + canaryText +
		" [[Open]] [[" + canaryText + " wanted]]\n\n```services\n" + canaryText + " http://127.0.0.1:1\n```\n"
	commit = c.create(canaryPage, text)
	c.create("Open", "walrus #open [[Nickname]] [[Before]]\n\n![[Nickname]]\n\n```pages\nin: /\n```\n")
	c.want(201, "PUT", "/-/files/"+canaryPage+".txt", canaryText)
	c.want(204, "PUT", "editors/"+canaryPage+"?tab=1&name="+canaryText, "")
	c.create("Before", "goes into hiding")
	c.want(201, "POST", "move", `{"from": "Before", "to": "Vault/`+canaryText+`-in", "update_links": false}`)
	c.create("Vault/"+canaryText+"-out", "comes out")
	c.want(201, "POST", "move", `{"from": "Vault/`+canaryText+`-out", "to": "After"}`)
	c.create("Vault/"+canaryText+"-deleted", canaryText)
	c.want(200, "DELETE", "pages/Vault/"+canaryText+"-deleted?base=current", "")
	c.putRevisions("Vault/"+canaryText+"-folder/kept.txt", canaryText)
	c.putRevisions("Vault/"+canaryText+"-deleted.txt", canaryText)
	c.deleteFiles("Vault/" + canaryText + "-deleted.txt")
	for _, version := range []string{"one", "two"} {
		draft := storage.Draft{Kind: storage.KindPage, Path: "Vault/" + canaryText + "-conflict.md", Content: []byte(version), Author: storage.Ident{Name: "a"}}
		if _, err := c.node.store.Save(c.t.Context(), draft); err != nil {
			c.t.Fatal(err)
		}
	}
	c.await("search?q=walrus", `"total":2`)
	c.await("tree?path=Vault", "-conflict")
	return commit
}

type probe struct{ method, path, body string }

var pathVariable = regexp.MustCompile(`\{(\w+)[^}]*\}`)

// probes returns requests for every route. Each variable, parameter and field gets each of several names.
func probes(c caller, commit string) (all []probe) {
	doc, err := openapi3.NewLoader().LoadFromData([]byte(c.want(200, "GET", "/-/openapi.json", "")))
	if err != nil {
		c.t.Fatal(err)
	}
	names := []string{canaryPage, canaryPage + ".md", canaryPage + ".txt", "-/files/" + canaryPage + ".txt", canaryName + ".json",
		"Vault", "Open", "open.json", "Before", "After", "Plan", commit}
	for _, row := range c.node.wiki.Routes() {
		var op *openapi3.Operation
		if item := doc.Paths.Value(pathVariable.ReplaceAllString(row.Path, "{$1}")); item != nil {
			op = item.GetOperation(row.Method)
		}
		for _, name := range names {
			path := pathVariable.ReplaceAllLiteralString(row.Path, name)
			if row.Method == "GET" {
				all = append(all, readProbes(path, name, commit, op)...)
			} else if strings.Contains(name, canaryPage) {
				all = append(all, writeProbes(row.Method, path, name, commit, op)...)
			}
		}
	}
	all = append(all, probe{"POST", "undo", `{"by": "typed", "since": "2000-01-01T00:00:00Z", "dry_run": true}`})
	all = append(all, probe{"POST", "preview", `{"path": "Open", "text": "![[` + canaryPage + `]] [[` + canaryName + `]] [[Nickname]]"}`},
		probe{"PUT", "pages/Open", `{"text": "x", "base": ["` + commit + `"]}`}, probe{"POST", "revert", `{"path": "Open", "rev": "` + commit + `"}`})
	all = append(all, probe{"POST", "merge", `{"path": "Open", "text": "x", "base": ["` + commit + `"]}`},
		probe{"POST", "merge", `{"path": "` + canaryPage + `", "text": "x"}`},
		probe{"POST", "merge", `{"path": "` + canaryPage + `", "text": "x", "base": ["` + commit + `"]}`})
	all = append(all, probe{"GET", "topics/wiki.changed?from=start", ""})
	slices.SortFunc(all, func(a, b probe) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	return slices.Compact(all)
}

func readProbes(path, name, commit string, op *openapi3.Operation) []probe {
	queries := []string{"", "?q=walrus", "?in=Vault", "?page=" + canaryPage, "?name=" + strings.ToLower(canaryPage)}
	if path == "/-/deleted" {
		queries = append(queries, "?files", "?files&in=Vault")
	}
	if !strings.HasPrefix(path, "/-/") || strings.HasPrefix(path, "/-/files/") {
		queries = []string{"", "?history", "?blame", "?edit", "?move", "?rename", "?delete", "?diff=", "?diff=.." + commit, "?edit&rev=" + commit, "?print", "?review", "?diff=&since=" + commit}
	}
	for _, p := range cmp.Or(op, &openapi3.Operation{}).Parameters {
		if p.Value.In == "query" && p.Value.Schema.Value.Type.Is("string") {
			queries = append(queries, "?"+p.Value.Name+"="+name, "?"+p.Value.Name+"="+commit)
		}
	}
	return api.Map(queries, func(query string) probe { return probe{"GET", path + query, ""} })
}

func writeProbes(method, path, name, commit string, op *openapi3.Operation) (all []probe) {
	if op != nil && op.RequestBody != nil {
		if body := op.RequestBody.Value.Content["application/json"]; body != nil && body.Schema != nil {
			fields := api.Map(body.Schema.Value.Required, func(field string) string {
				return fmt.Sprintf("%q: %q", field, cmp.Or(map[string]string{"rev": commit, "to": "Stolen"}[field], name))
			})
			return []probe{{method, path, "{" + strings.Join(fields, ",") + "}"}}
		}
	}
	for _, action := range []string{"save", "preview", "delete", "restore", "revert", "undo", "move", "task", "review", "archive"} {
		all = append(all, probe{method, path, "text=x&task=0&to=Stolen&page=" + name + "&rev=" + commit + "&base=" + commit + "&action=" + action})
	}
	return all
}

// TestCanary walks the route table with every role. Who may not read the canary never gets its name or text,
// gets the same responses for it as for a missing page, and changes nothing about it.
//
//suite:heavy
func TestCanary(t *testing.T) {
	t.Parallel()
	operator := startPublic(t, Config{EditToken: "shared token", NATS: "127.0.0.1:0"})
	operator.want(200, "PUT", "retention/wiki.%3E", "{}")
	n, commit := operator.node, plantCanary(operator)
	all, insider := probes(operator, commit), operator.addUser("insider", api.RoleReader)
	caller{t, n, nil}.want(200, "GET", "/Open", "", canaryText) // now in the caches
	operator.restrict("Vault", "insider", "admins")
	operator.await("services", `"items":[]`)
	for role, c := range map[string]caller{"insider": insider, "admin": operator.addUser("admin", api.RoleAdmin)} {
		found := 0
		for _, p := range all {
			if p.method == "GET" && strings.Contains(c.send(p.method, p.path, "").Body.String(), canaryText) {
				found++
			}
		}
		if found < 100 {
			t.Errorf("only %d of %d probes show the canary to the %s", found, len(all), role)
		}
	}
	outsiders := map[string]caller{
		"visitor": {t, n, nil}, "edit token": n.bearer(t, "shared token"), "removed": operator.addUser("removed", api.RoleAdmin),
		"reader": operator.addUser("reader", api.RoleReader), "editor": operator.addUser("editor", api.RoleEditor),
	}
	operator.want(204, "DELETE", "users/removed", "")
	outsiders["reader"].want(204, "PUT", "watches?page=/", "")
	operator.comment(canaryPage, "@editor "+canaryText, "")
	operator.want(200, "PUT", "/-/files/"+canaryPage+".txt?base=current", canaryText+" again")
	before := operator.want(200, "GET", "pages?order=name&prefix=Vault", "") + operator.want(200, "GET", "files?prefix=Vault", "")
	roles := slices.Sorted(maps.Keys(outsiders))
	rolesPerProbe := testsize.Pick(t, 1, len(roles))
	for i, p := range all {
		for turn := range rolesPerProbe {
			role := roles[(i+turn)%len(roles)]
			if leak := outsiders[role].leak(p); leak != "" {
				t.Errorf("%s: %v: %s", role, p, leak)
			}
		}
	}
	if after := operator.want(200, "GET", "pages?order=name&prefix=Vault", "") + operator.want(200, "GET", "files?prefix=Vault", ""); after != before {
		t.Errorf("the folder was changed:\n%s\n%s", before, after)
	}
	outsiders["editor"].want(200, "GET", "search?q=walrus", "", `"total":1`)
	if cache := insider.send("GET", "/-/files/"+canaryPage+".txt?rev="+
		decoded[api.List[api.Revision]](t, insider.want(200, "GET", "history/-/files/"+canaryPage+".txt", "")).Items[0].Commit.String(), "",
	).Header().Get("Cache-Control"); cache != "private, no-cache" {
		t.Errorf("a hidden file has Cache-Control: %s", cache)
	}
}

// hexadecimal matches request IDs, and checksums of requests.
var hexadecimal = regexp.MustCompile(`\b[0-9a-f]{12,}\b`)

// sameButForIDs compares line by line, because the regular expression takes longer for a page than the node does.
func sameButForIDs(a, b string) bool {
	return slices.EqualFunc(strings.Split(a, "\n"), strings.Split(b, "\n"), func(x, y string) bool {
		return x == y || hexadecimal.ReplaceAllString(x, "") == hexadecimal.ReplaceAllString(y, "")
	})
}

// leak describes what the response to a probe gives away, or returns "".
func (c caller) leak(p probe) string {
	w := c.send(p.method, p.path, p.body)
	response, request := fmt.Sprint(w.Header(), w.Body), p.path+p.body
	for _, secret := range []string{canaryText, canaryName, "Vault"} {
		if at := strings.Index(response, secret); at >= 0 && !strings.Contains(request, secret) {
			return response[max(0, at-100):min(len(response), at+100)]
		}
	}
	if !strings.Contains(request, canaryName) {
		return ""
	}
	absent := strings.NewReplacer(canaryName, missingName).Replace
	other := c.send(p.method, absent(p.path), absent(p.body))
	for range 3 { // the limit on failed logins may begin or end between the two; a true difference stays
		if (w.Code == http.StatusTooManyRequests) != (other.Code == http.StatusTooManyRequests) {
			w, other = c.send(p.method, p.path, p.body), c.send(p.method, absent(p.path), absent(p.body))
		}
	}
	have, want := absent(w.Body.String()), other.Body.String()
	if w.Code != other.Code || w.Code >= 400 && !sameButForIDs(have, want) {
		return fmt.Sprintf("differs from a missing page: %d %.300s, not %d %.300s", w.Code, have, other.Code, want)
	}
	return ""
}

//go:build network

package compat

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// surfaceFile is a snapshot of what programs can use today, one item a line.
const surfaceFile = "../testdata/surface.txt"

type surface map[string]bool

func (s surface) add(words ...string) { s[strings.Join(words, " ")] = true }

// without returns the items that other lacks, in order.
func (s surface) without(other surface) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s)), func(item string) bool { return other[item] })
}

func readSurface(t *testing.T) surface {
	t.Helper()
	text, err := os.ReadFile(surfaceFile)
	if err != nil {
		t.Fatal(err)
	}
	s := surface{}
	for line := range strings.Lines(string(text)) {
		s.add(strings.TrimSpace(line))
	}
	return s
}

var (
	// helpCommands matches a list of subcommands, and helpCommand the names in a line of it, or of the overview.
	helpCommands = regexp.MustCompile(`(?m)^(?:Available Commands|Commands for .*):\n(?:  .*\n)+`)
	helpCommand  = regexp.MustCompile(`(?m)^  ([a-z][\w-]*(?:, [a-z][\w-]*)*) `)
	helpFlag     = regexp.MustCompile(`(?m)^ +(?:(-\w), )?--([\w-]+)`)
	metricLine   = regexp.MustCompile(`(?m)^(erwik_\w+)\{(.*)\} `)
	metricLabel  = regexp.MustCompile(`(\w+)="`)
)

// enumerate returns the part of the surface that a node's binary and its source list by themselves.
func enumerate(n *harness.Node) surface {
	s := surface{}
	s.addCommand(n)
	s.addSource(n.T, "../..")
	s.addRoutes(n)
	return s
}

// addCommand adds a command, its flags and its subcommands, from its help.
func (s surface) addCommand(n *harness.Node, words ...string) {
	out, err := exec.Command(n.Executable(), append(slices.Clone(words), "--help")...).CombinedOutput()
	if err != nil {
		n.T.Fatalf("help of %q: %v: %s", words, err, out)
	}
	help := string(out)
	name := strings.Join(append([]string{"erwik"}, words...), " ")
	s.add("command", name)
	help, flags, _ := strings.Cut(help, "\nFlags")
	for _, m := range helpFlag.FindAllStringSubmatch(flags, -1) {
		if m[2] == "help" {
			continue
		}
		if s.add("flag", name, "--"+m[2]); m[1] != "" {
			s.add("flag", name, m[1])
		}
		if name == "erwik serve" {
			s.add("variable", "ERWIK_"+strings.ToUpper(strings.ReplaceAll(m[2], "-", "_")))
		}
	}
	commands := strings.Join(helpCommands.FindAllString(help, -1), "")
	if len(words) == 0 && commands == "" { // the help of erwik itself is an overview
		commands = help
	}
	for _, m := range helpCommand.FindAllStringSubmatch(commands, -1) {
		for sub := range strings.SplitSeq(m[1], ", ") {
			s.addCommand(n, append(slices.Clone(words), sub)...)
		}
	}
}

// addSource adds names that no short run shows completely: variables, metrics and cookies, and the
// fields of requests and of rare responses.
func (s surface) addSource(t testing.TB, source string) {
	patterns := map[string]*regexp.Regexp{
		"variable": regexp.MustCompile(`(?:"|\$\{)(ERWIK_[A-Z_]+)`),
		"name":     regexp.MustCompile(`"(erwik_[a-z_]+)"`),
		"field":    regexp.MustCompile(`json:"(\w+)`),
	}
	notOurs := []string{".git", "bin", "node_modules", "integration", "testdata", "testsize", "timing", "zone"} // zone has the fields of DNS providers
	err := filepath.WalkDir(source, func(name string, d fs.DirEntry, err error) error {
		if err == nil && slices.Contains(notOurs, d.Name()) && d.IsDir() {
			return fs.SkipDir
		}
		if err != nil || d.Name() != "docker-compose.yml" && filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := os.ReadFile(name)
		for kind, pattern := range patterns {
			for _, m := range pattern.FindAllSubmatch(text, -1) {
				s.add(kind, string(m[1]))
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func (s surface) addRoutes(n *harness.Node) {
	var api struct {
		Paths map[string]map[string]json.RawMessage
	}
	_, text, err := n.Do("GET", "/-/openapi.json", nil, nil)
	if err != nil || json.Unmarshal(text, &api) != nil {
		n.T.Fatalf("openapi.json: %v: %.300s", err, text)
	}
	for path, operations := range api.Paths {
		for method := range operations {
			if method != "parameters" {
				s.add("route", strings.ToUpper(method), path)
			}
		}
	}
}

// addFields adds the place and the type of each value in a JSON document.
func (s surface) addFields(source, path string, value any) {
	switch v := value.(type) {
	case map[string]any:
		for key, field := range v {
			if path == ".vector" { // its keys are data
				key = "*"
			}
			s.addFields(source, path+"."+key, field)
		}
	case []any:
		for _, item := range v {
			s.addFields(source, path+"[]", item)
		}
	case string:
		s.add("json", source, path, "string")
	case float64:
		s.add("json", source, path, "number")
	case bool:
		s.add("json", source, path, "boolean")
	}
}

// addResponse adds the fields of a response. A path without a slash in front is below /-/api/v1/,
// and {hash} stands for the head of the page Surface.
func (s surface) addResponse(n *harness.Node, method, path, body string) {
	url := path
	if p, err := n.Page("Surface"); err == nil {
		url = strings.Replace(path, "{hash}", p.Heads[0], 1)
	}
	if url[0] != '/' {
		url = "/-/api/v1/" + url
	}
	var document any
	status, text, err := n.Do(method, url, harness.JSONBody, strings.NewReader(body))
	if err != nil || json.Unmarshal(text, &document) != nil {
		n.T.Fatalf("%s %s: status %d, %v: %.300s", method, url, status, err, text)
	}
	s.addFields(fmt.Sprint(method, " ", path, " ", status), "", document)
}

func (s surface) addWrites(n *harness.Node) {
	for _, r := range [][3]string{
		{"PUT", "pages/Surface", `{"text":"x\n","summary":"s","author":"a"}`},
		{"PUT", "pages/Conflict", `{"text":"other\n"}`},
		{"POST", "move", `{"from":"Conflict","to":"Elsewhere","update_links":true,"dry_run":true}`},
		{"POST", "move", `{"from":"Windows","to":"Moved","update_links":true}`},
		{"POST", "restore", `{"path":"Deleted"}`},
		{"DELETE", "pages/Deleted?base=current", ""},
		{"POST", "preview", `{"path":"Plain","text":"x"}`},
		{"POST", "convert", `{"html":"<b>x</b>"}`},
		{"PUT", "services/echo/second", `{"address":"127.0.0.1:9000","version":"1","owner":"o","doc":"Plain","labels":{"a":"b"}}`},
		{"PUT", "/-/files/surface.txt", "x"},
	} {
		s.addResponse(n, r[0], r[1], r[2])
	}
	folder, backup := n.T.TempDir(), filepath.Join(n.T.TempDir(), "backup")
	single, ofSingle := harness.NewNode(n.T, "single").Start().AwaitReady(), backup+"-single" // its restore has a warning
	single.MustOperate("backup", ofSingle)
	for _, args := range [][]string{
		{"restore", ofSingle, "--data", n.T.TempDir()},
		{"version"}, {"token", "--data", n.Dir}, {"export", folder, "--strict=false"}, {"import", folder, "--dry-run"},
		{"import", filepath.Join(folder, "Team"), "--data", n.Dir}, {"backup", backup, "--data", n.Dir}, {"restore", backup, "--data", n.T.TempDir()},
	} {
		var document any
		out := n.Command(append(args, "--json")...)
		if err := json.NewDecoder(strings.NewReader(out[max(0, strings.Index(out, "{")):])).Decode(&document); err != nil {
			n.T.Fatalf("erwik %s: %v: %s", args[0], err, out)
		}
		s.addFields("erwik "+args[0], "", document)
	}
}

func (s surface) addReads(n *harness.Node) {
	for path := range strings.FieldsSeq(`pages pages/Plain pages/Conflict pages/Old pages/Missing history/Plain blame/Plain
		diff/Surface?to={hash} commits/{hash} backlinks/Conflict tree search?q=heirloom suggest?q=Pl tags wanted orphans conflicts recent
		files status doctor network/nodes network/links network/routes network/graph network/bans network/services services
		services/echo round/echo?all=1 /registry/list /system/sitemap.json /plain.json`) {
		s.addResponse(n, "GET", path, "")
	}
	s.addMetrics(n, "")
}

// addFeatureReads adds what a node shows to an admin while all features are in use.
func (s surface) addFeatureReads(n *harness.Node, token string) {
	for path := range strings.FieldsSeq(`users users/bob users/ann/tokens groups access/rules access/audit
		access/check?page=Board/Pay comments/Plan settings kv kv/shop topics deployments
		credit/balance credit/statement?account=ann credit/rate access/logins volumes erasures`) {
		var document any
		harness.NoError(n.T, n.GetAs(token, path, &document))
		s.addFields("GET "+path+" 200", "", document)
	}
	s.addMetrics(n, token)
}

func (s surface) addMetrics(n *harness.Node, token string) {
	for line := range strings.Lines(n.Exchange(token, "GET", "/-/metrics", "")) {
		if nameAndType, ok := strings.CutPrefix(line, "# TYPE erwik_"); ok {
			s.add("metric", "erwik_"+strings.TrimSpace(nameAndType))
		} else if m := metricLine.FindStringSubmatch(line); m != nil {
			for _, label := range metricLabel.FindAllStringSubmatch(m[2], -1) {
				s.add("label", m[1], label[1])
			}
		}
	}
}

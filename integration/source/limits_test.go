package source

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// limitRows names the constants behind the rows of the manual's limits, in the order of their figures.
var limitRows = []struct{ label, constants string }{
	{"texts of one conflict", "maxVersionBytes"},
	{"blame", "MaxBlame maxBlameSteps stepsOfRevision"},
	{"client connections", "maxConnections"},
	{"connections per address (IPv6: /64)", "DefaultConnectionsFrom"},
	{"connections before a request or TLS hello", "maxSilent firstByteTime"},
	{"refusals being sent", "maxRefusals refusalTime"},
	{"concurrent TLS handshakes", "maxHandshakes maxHandshakesFrom maxHandshakesTrusted"},
	{"request header", "maxHeader headerTime"},
	{"HTTP/2 connection", "maxStreams maxUnread maxFrame"},
	{"keep-alive", "idleTime"},
	{"request body", "bodyProgress bodyWindow skipTime"},
	{"slow reader", "writeProgress sendBuffer"},
	{"views, also cached ones", "maxViews maxViewsWaiting"},
	{"histories, diffs, lists", "maxCostly maxCostlyWaiting"},
	{"saves with a complete body", "maxSaves maxSavesWaiting"},
	{"previews and paste conversions", "maxPreviews maxPreviewsWaiting"},
	{"status, doctor, metrics", "maxStatus maxStatusWaiting"},
	{"git clones and fetches", "maxPacks maxPacksWaiting"},
	{"concurrent work", "maxRenders maxEditMerges maxViewMerges"},
	{"wrong edit tokens per address", "freeGuesses maxGuessWait guessMemory maxGuessers"},
	{"`Retry-After`", "retryMin retryMax"},
	{"event subscribers", "maxReaders feedBuffer"},
	{"buffered request bodies", "maxBodyMemory smallBody"},
	{"buffered responses", "maxAnswerMemory largeAnswer conflictCost"},
	{"caches", "defaultCacheBytes viewCacheFactor viewCacheCost"},
	{"never-connected nodes per sponsor", "maxUnseen"},
	{"handshake waiting for an admission", "admissionWait"},
	{"commits waiting for a parent", "maxPending maxPendingBytes maxPendingOfLog maxPendingBytesOfLog"},
	{"messages per neighbor", "maxBytes maxChecks maxInboxFrom"},
	{"pull and file connections per neighbor", "maxPullConns"},
	{"responses per neighbor", "maxServed maxServedPerSecond"},
	{"streams being opened per neighbor", "maxOpening maxOpenTime"},
	{"relayed streams", "maxRelayed maxHops"},
	{"pulls", "MaxPulls"},
	{"instances", "maxOwn maxOfClient maxDescription"},
	{"health checks per node", "maxProbes"},
	{"instances on pages", "maxOnPage maxOnPages"},
	{"gossip entries", "maxGossipEntries maxGossipText"},
	{"open calls per instance", "maxCalls maxCallsOfClient connectTime answerTime"},
	{"DNS connections over TCP", "maxDNSConns maxDNSConnsOfClient"},
}

// TestLimitsTable: the limits in docs/OPERATING.md are those of the code, and none that clients meet is missing.
func TestLimitsTable(t *testing.T) {
	text, err := os.ReadFile("../../docs/OPERATING.md")
	if err != nil {
		t.Fatal(err)
	}
	all := sources(t)
	values, undocumented := make(map[string]int64), make(map[string]string)
	for _, file := range []string{"wiki/server/limits.go", "wiki/html/limits.go", "wiki/limit/guesses.go", "wiki/limit/progress.go", "cluster/limits.go", "wiki/page/limits.go", "cmd/erwik/serve.go", "cmd/erwik/internal/node/http.go", "cluster/mesh/limits.go", "storage/limits.go", "services/limits.go"} {
		for name, value := range constantsOf(all, file) {
			if _, taken := values[name]; !taken {
				values[name] = value
			}
			if strings.HasPrefix(file, "wiki/") || file == "cluster/limits.go" {
				undocumented[name] = file
			}
		}
	}
	for _, row := range limitRows {
		_, cell, _ := strings.Cut(string(text), "\n| "+row.label+" |")
		cell, _, _ = strings.Cut(cell, "|")
		figures := figuresOf(cell)
		for name := range strings.FieldsSeq(row.constants) {
			delete(undocumented, name)
			at := slices.Index(figures, values[name])
			if at < 0 {
				t.Errorf("%s is %d, but the row %q says %q", name, values[name], row.label, cell)
			}
			figures = figures[at+1:]
		}
	}
	for name, file := range undocumented {
		t.Errorf("%s: %s is not in limitRows", file, name)
	}
}

// figuresOf returns the numbers in a text, with sizes in bytes and durations in nanoseconds.
func figuresOf(text string) (figures []int64) {
	units := map[string]int64{"": 1, "KiB": 1 << 10, "MiB": 1 << 20, "s": int64(time.Second), "min": int64(time.Minute)}
	for _, m := range regexp.MustCompile(`(\d[\d,]*)(?: (KiB|MiB|s|min)\b)?`).FindAllStringSubmatch(text, -1) {
		n, _ := strconv.ParseInt(strings.ReplaceAll(m[1], ",", ""), 10, 64)
		figures = append(figures, n*units[m[2]])
	}
	return figures
}

// constantsOf evaluates the constants of a file; durations in nanoseconds.
func constantsOf(all []source, file string) map[string]int64 {
	values := make(map[string]int64)
	for _, s := range all {
		if s.path != file {
			continue
		}
		for _, d := range s.file.Decls {
			g, ok := d.(*ast.GenDecl)
			if !ok || g.Tok != token.CONST {
				continue
			}
			for _, spec := range g.Specs {
				v := spec.(*ast.ValueSpec)
				for i, name := range v.Names {
					if i >= len(v.Values) {
						continue
					}
					expr := types.ExprString(v.Values[i])
					for unit, d := range map[string]time.Duration{"time.Second": time.Second, "time.Minute": time.Minute, "time.Millisecond": time.Millisecond} {
						expr = strings.ReplaceAll(expr, unit, strconv.FormatInt(int64(d), 10))
					}
					if value, err := types.Eval(token.NewFileSet(), nil, token.NoPos, expr); err == nil && value.Value != nil && value.Value.Kind() == constant.Int {
						values[name.Name], _ = constant.Int64Val(value.Value)
					}
				}
			}
		}
	}
	return values
}

package source

import (
	"cmp"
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
	{"paths that an erasure leaves out", "maxExceptions"},
	{"surroundings in its preview, for each page or file", "MaxSurroundings"},
	{"blame", "MaxBlame maxBlameSteps stepsOfRevision"},
	{"client connections", "maxConnections"},
	{"connections per address (IPv6: /64)", "DefaultConnectionsFrom"},
	{"connections before a request or TLS hello", "maxSilent firstByteTime"},
	{"refusals being sent", "maxRefusals refusalTime"},
	{"concurrent TLS handshakes", "maxHandshakes maxHandshakesFrom maxHandshakesTrusted"},
	{"request header", "maxHeader headerTime"},
	{"HTTP/2 connection", "maxStreams maxUnread maxFrame"},
	{"keep-alive", "idleTime"},
	{"request body", "bodyProgress bodyWindow longBody longBodyWindow skipTime"},
	{"slow reader", "writeProgress maxUnsent"},
	{"views, also cached ones", "maxViews maxViewsWaiting"},
	{"histories, diffs, lists", "maxCostly maxCostlyWaiting"},
	{"saves with a complete body", "maxSaves maxSavesWaiting"},
	{"previews, paste conversions and `POST merge`", "maxPreviews maxPreviewsWaiting"},
	{"status, doctor, metrics", "maxStatus maxStatusWaiting"},
	{"git clones and fetches", "maxPacks maxPacksWaiting"},
	{"concurrent work", "maxRenders maxEditMerges maxViewMerges"},
	{"wrong edit tokens per address", "freeTokens tokenEvery maxGuessers"},
	{"`Retry-After`", "retryMin retryMax"},
	{"event subscribers", "maxReaders feedBuffer"},
	{"buffered request bodies", "maxBodyMemory smallBody"},
	{"buffered responses", "maxAnswerMemory largeAnswer conflictCost"},
	{"caches", "CacheBytes viewCacheFactor viewCacheCost lineageCacheCost"},
	{"renames of one page that are followed", "maxMoves"},
	{"never-connected nodes per sponsor", "maxUnseen"},
	{"handshake waiting for an admission", "admissionWait"},
	{"commits waiting for a parent", "maxPending maxPendingBytes maxPendingOfLog maxPendingBytesOfLog"},
	{"messages per neighbor", "maxBytes maxChecks maxInboxFrom"},
	{"pull and file connections per neighbor", "maxPullConns"},
	{"chunks fetched first for the readers of a neighbor", "maxWants"},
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

// packageLimitRows does the same for the rows whose constants may be in any file of a package.
var packageLimitRows = []struct{ pkg, label, constants string }{
	{"node", "public URLs that a node announces", "maxURLs maxURLLength"},
	{"operate/carry/envelope", "file on a stick", "MaxFile"},
	{"operate/carry/medium", "files on a stick", "MaxFiles"},
	{"operate/carry/envelope", "readers of a stick", "MaxRecipients"},
	{"operate/carry", "invitations by stick", "maxInvitations invitationTTL"},
	{"operate/carry", "what one state asks for", "maxMissing maxStubs"},
	{"operate/carry", "state of a node", "maxState maxStates"},
	{"access/prefetch", "changes of access ahead of a delivery", "maxExported"},
	{"wiki/proposal", "proposals for conflicts", "maxPages maxRead maxBatchWork"},
	{"wiki/merge/blockmerge", "merge by blocks", "maxBlocks maxSteps maxQuotes maxLevels maxHistoryBytes"},
	{"wiki/merge/mdline", "merge by blocks", "MaxCells"},
	{"internal/lib/doctext", "text of a document", "MaxText MaxHidden"},
	{"wiki/extract", "reading one document", "maxReadTime maxReadMemory maxIdle"},
	{"wiki/extract", "compiling PDFium, for the first PDF", "maxCompileTime maxCompileMemory"},
	{"wiki/extract", "room for PDFium's code", "codeRoom"},
	{"wiki/extract", "memory for PDFs", "MinMemoryForPDFs"},
	{"wiki/extract/pdf", "one PDF", "maxPages maxHeap"},
	{"wiki/extract/office", "XML in an Office file", "maxUnpacked maxBeginning smallPart maxRatio"},
	{"wiki/extract/office", "structure of an Office file", "maxDirectory maxToken maxDepth maxStrings"},
	{"team/claim", "claims of a node", "MaxClaims maxHolder"},
	{"wiki/dav", "XML of a request", "maxXML"},
	{"wiki/dav", "entries of a listed folder", "maxListed"},
	{"wiki/dav", "files and folders in one copy", "maxCopied"},
	{"wiki/dav", "locks", "maxLocks maxLocksAtNode maxLockTime maxOwner"},
	{"wiki/dav", "locks that are claims", "maxClaimed"},
	{"wiki/dav", "files under temporary names", "maxHeld maxHeldBytes maxHeldAtNode"},
	{"wiki/dav", "properties that a client sets", "maxDeadBytes"},
	{"team/emptyfolder", "folders that last while they are empty", "maxFolders"},
	{"team/favourite", "favourites", "maxFavourites"},
	{"wiki/ui", "picker of pages and folders", "maxPlaces"},
	{"internal/api", "order by hand", "MaxArranged"},
	{"wiki/search", "search query", "maxQuery maxQueryParts"},
	{"wiki/search", "changed pages that wait for the next search", "fewPages fewBytes idleWait"},
	{"wiki/search", "a search's wait for changed pages", "queryWait"},
	{"wiki/search", "pages that wait while others are indexed", "batchPages batchBytes"},
	{"wiki/search", "parsed pages that wait for the index after a copy or an import", "maxGistBytes"},
	{"wiki/server", "services shown on a page", "MaxShownServices"},
	{"access/directory", "users, groups, rules", "MaxUsers MaxGroups MaxRules"},
	{"access/directory", "display name", "MaxDisplayName"},
	{"access/accounts", "tokens of a user", "maxTokens"},
	{"access/directory", "names in a rule's list, or groups in a claim", "MaxNamed"},
	{"access/directory", "outside names of a group", "MaxOutside MaxSubject"},
	{"access/password", "password", "minPassword maxPassword"},
	{"access/password", "password checks", "maxHashing maxHashWaiting"},
	{budgets, "process", "node broker"},
	{"access/logins", "failed logins, per node", "freeAttempts attemptEvery"},
	{"access/directory", "login", "DefaultLifetime"},
	{"access/logins", "login", "providerSession"},
	{"access/logins", "wrong passwords of a known browser, per node", "freeAttempts browserAttemptEvery DeviceTTL"},
	{"access/logins", "wrong codes of a user, per node", "freeAttempts codeAttemptEvery stepTTL"},
	{"access/logins", "settings of logins", "minSetting maxSetting maxSignUpEntries"},
	{"access/logins", "idle timeout", "touchEvery"},
	{"access/journal", "listed logins, per node", "maxLogins maxLoginsOfUser maxFailures maxCodes"},
	{"access/journal", "asking nodes for logins", "responseTime maxLatest"},
	{"access/invitations", "invitation link", "linkTTL maxLinkTTL"},
	{"cluster/internal/pull", "commits that a pull collects", "maxHeldBytes maxQueuedFrames maxHold maxHolders"},
	{"storage", "commits that are read ahead for a pull", "maxWindow windowBytes maxSweeps"},
	{"team/comment", "comment", "maxText maxMentions"},
	{"team/comment", "links in a comment", "maxLinks"},
	{"team/comment", "recent comments", "maxRecent maxSearched"},
	{"team/comment", "comments", "maxOfPage maxOfWiki"},
	{"team/watch", "watches", "maxWatches"},
	{"team/watch", "inbox", "inboxLength"},
	{"wiki/server", "inbox", "maxActivity"},
	{"team/notify", "webhooks", "maxWebhooks"},
	{"team/notify", "waiting notifications", "maxQueued maxAge"},
	{"team/notify", "refused events of a webhook", "maxAside"},
	{"team/notify", "response to a webhook", "sendTimeout maxResponse maxRetryAfter"},
	{"team/notify", "mail server", "maxMailing stepTimeout confirmTimeout"},
	{"wiki/undo", "`page undo`", "maxEdits"},
	{"wiki/page", "lists of deleted pages or files", "maxVacated"},
	{"storage", "recent changes by one author", "maxBylines"},
	{"wiki/importer", "files that an import sends at once", "maxUploads maxUploadBytes"},
	{"wiki/fromhtml", "imported HTML file", "MaxHTML maxNodes"},
	{"wiki/importer/inventory", "images in `data:` URLs", "maxEmbedded"},
	{"wiki/importer/filetree", "imported zip archive", "maxEntries maxNesting freeUnpacked maxRatio maxUnpacked"},
	{"wiki/importer/notion", "table of a Notion database", "maxTableCells"},
	{"wiki/importer/notion", "properties of a Notion row", "maxFieldBytes maxFieldValues"},
	{"wiki/importer/pandoc", "pandoc", "Timeout maxWait maxMemory maxOutput"},
	{"wiki/importer/oldwiki", "processes of pandoc", "maxProcesses"},
	{"wiki/importer/draft", "nested tables and footnotes of MediaWiki", "MaxDepth"},
	{"wiki/importer/mediawiki", "element of a MediaWiki dump", "maxElement"},
	{"wiki/importer/docx", "Word document", "maxUnpacked"},
	{"wiki/importer/docx", "Word document", "maxXML maxDepth"},
	{"wiki/importer/mediawiki", "templates of MediaWiki", "maxCallDepth maxOpen maxExpansion"},
	{"wiki/importer/dokuwiki", "DokuWiki's settings and Markdown", "maxSettings maxCodeSpan"},
	{"wiki/importer/report", "missing words that are listed", "maxLostWords"},
	{"wiki/manifest", "manifest of an export", "MaxSize"},
	{"wiki/ui", "zip of a page", "maxPages maxTextBytes maxFiles maxFileBytes maxZips"},
	{"wiki/ui/listing", "files and subfolders on the screen of a folder", "folderFilesLength"},
	{"wiki/exporter", "unlisted files that an export names", "maxUnlisted"},
	{"wiki/ingest", "search for a page's previous import", "maxRevisions maxHistoryBytes"},
	{"team/watch", "watches of created pages", "maxCreated"},
	{"wiki/catalog", "open tasks", "maxTasks"},
	{"wiki/property", "properties of a page", "maxKept"},
	{"wiki/ui/tables", "tables of pages", "maxTables"},
	{"wiki/pagequery", "a `pages` block", "maxColumns"},
	{"wiki/pagequery", "suggestions of properties", "maxUses"},
	{"team/work", "*My work*", "listLength maxReviews"},
	{"services/runtime", "deployments", "maxDeployments maxSpec maxSidecars"},
	{"services/runtime/bundle", "source", "maxFiles maxBytes"},
	{"internal/state/blob", "blobs", "MaxSize defaultLimit"},
	{"services/runtime/build", "submodules of a source", "maxSubmodules"},
	{"services/runtime/build", "fetching a source from git", "checkoutTime fetchTime"},
	{"services/runtime/build", "build", "Timeout maxCache"},
	{"services/runtime", "start", "startTime slowStartTime"},
	{"services/runtime", "memory", "engineSlack"},
	{"services/runtime/js", "body for `js` and CGI", "maxBody"},
	{"services/runtime/wasm", "body for `js` and CGI", "maxBody"},
	{"services/runtime", "nested calls", "maxDepth maxOutgoing"},
	{"services", "calls that wait for a start", "maxWaitingForOne maxWaiting"},
	{"services", "transactions", "maxTransactions"},
	{"services/runtime/build", "memory of a build command", "LeastMemory"},
	{"services/runtime/wasm", "`/tmp` in `wasm`", "maxTemp entryCost"},
	{"services/runtime", "`--mount`", "maxMounts"},
	{"services/runtime", "command of `service exec`", "commandTime maxCommands maxCommand"},
	{"services/runtime", "release step", "releaseTime"},
	{"services/runtime/stray", "search for files outside a volume", "maxEntries maxNamed"},
	{"services/runtime/bundle", "result of a build for `process`", "maxBuiltFiles maxBuiltBytes"},
	{"services/runtime", "names of `--host`", "maxDomains"},
	{"services/runtime", "draining", "drainTime"},
	{"services/runtime/child", "`--grace`", "MaxGrace"},
	{"services/runtime", "log per service and node", "maxLogLines maxLogLine maxLogRate"},
	{"services/broker/bus", "message", "MaxMessage"},
	{"services/broker/bus", "NATS connections per node", "maxConnections maxSubscriptions"},
	{"services/broker/bus", "unread by a NATS client", "maxPending writeTime maxPendingInAll"},
	{"services/broker", "subscriptions over HTTP", "maxSubscriptions"},
	{"services/broker", "unread by one of them", "maxMailbox stallTime maxBuffered"},
	{"services/broker", "open HTTP requests and asynchronous calls", "maxWaiting"},
	{"services/broker", "flow, per node", "maxFlowCalls maxMailbox maxBuffered"},
	{"internal/lib/pace", "slow path", "pacedChunk"},
	{"services/broker/bus", "slow path", "maxQueuedSlow"},
	{"services/broker", "kept patterns", "maxRules maxBytes"},
	{"services/broker", "messages of NATS clients that wait for the disk", "maxBuffered"},
	{"services/kv", "buckets with durable keys", "maxBuckets maxBucketsEver"},
	{"services/kv", "quota of a bucket", "defaultQuota writeCost objectQuota"},
	{"services/kv", "quota that an admin sets", "maxQuota"},
	{"services/broker", "patterns of one service that keep their cursors", "maxCursors"},
	{"services/broker", "wait of a flow for the repair of a kept message", "repairTime"},
	{"services/kv", "key", "maxKey"},
	{"internal/state/blob", "object", "MaxSize"},
	{"services/kv", "value with a TTL", "maxCached maxTTL"},
	{"services/kv", "cache per node", "cacheSize"},
	{"internal/api", "amount", "MaxCredits"},
	{"services/credit", "memo, `--key` of a payment", "maxText"},
	{"services/trust", "scored parties", "maxParties"},
	{"services/policy", "policy script", "maxScript"},
	{"services/policy", "results of a policy", "maxTiers maxPrice"},
	{"team/together", "writing together", "maxWriters maxSessions"},
	{"team/together", "unsaved text of a session", "saveEvery returnTime keepFor"},
	{"team/together/session", "changes that a session keeps for tabs that were cut off", "MaxRecent maxTabs"},
	{"team/together/session", "a change that has waited", "maxCompared"},
	{"cmd/erwik/farm", "wikis of a farm", "maxWikis"},
	{"cmd/erwik/cli/servecmd", "connections of a farm", "farmConnections"},
}

// TestLimitsTable: the limits in docs/reference/limits.md are those of the code, and none that clients meet is missing.
func TestLimitsTable(t *testing.T) {
	text, err := os.ReadFile("../../docs/reference/limits.md")
	if err != nil {
		t.Fatal(err)
	}
	all := sources(t)
	values, undocumented := make(map[string]int64), make(map[string]string)
	for _, file := range []string{"wiki/server/limits.go", "wiki/ui/limits.go", "internal/secret/guess", "wiki/limit/progress.go", "cluster/limits.go", "wiki/page/limits.go", "node/http.go", "cluster/mesh/limits.go", "storage/limits.go", "services/limits.go",
		"operate/erase/request.go", "operate/erase/selection/survey.go"} {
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
		checkRow(t, string(text), row.label, row.constants, values)
		for name := range strings.FieldsSeq(row.constants) {
			delete(undocumented, name)
		}
	}
	for _, row := range packageLimitRows {
		checkRow(t, string(text), row.label, row.constants, constantsOf(all, row.pkg))
	}
	for name, file := range undocumented {
		t.Errorf("%s: %s is not in limitRows", file, name)
	}
}

// checkRow finds the values of the constants, in their order, in the first cell after the label.
func checkRow(t *testing.T, page, label, constants string, values map[string]int64) {
	t.Helper()
	rows := strings.Split(page, "\n| "+label+" |")
	if len(rows) != 2 {
		t.Errorf("docs/reference/limits.md has %d rows %q, want one", len(rows)-1, label)
		return
	}
	cell, _, _ := strings.Cut(rows[1], "|")
	figures := figuresOf(cell)
	for name := range strings.FieldsSeq(constants) {
		value, found := values[name]
		at := slices.Index(figures, value)
		if !found {
			t.Errorf("the row %q names the constant %s, which is gone or is no plain number", label, name)
		} else if at < 0 {
			t.Errorf("%s is %d, but the row %q says %q", name, value, label, cell)
		}
		figures = figures[at+1:]
	}
}

// figuresOf returns the numbers in a text, with sizes in bytes and durations in nanoseconds.
func figuresOf(text string) (figures []int64) {
	units := map[string]int64{
		"": 1, "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30,
		"s": int64(time.Second), "min": int64(time.Minute), "hours": int64(time.Hour), "days": int64(24 * time.Hour),
	}
	for _, m := range regexp.MustCompile(`(\d[\d,]*)(?: (KiB|MiB|GiB|s|min|hours|days)\b)?`).FindAllStringSubmatch(text, -1) {
		n, _ := strconv.ParseInt(strings.ReplaceAll(m[1], ",", ""), 10, 64)
		figures = append(figures, n*units[m[2]])
	}
	return figures
}

// constantsOf evaluates the constants of a file or a package; durations in nanoseconds.
func constantsOf(all []source, place string) map[string]int64 {
	durations := map[string]time.Duration{
		"time.Millisecond": time.Millisecond, "time.Second": time.Second, "time.Minute": time.Minute, "time.Hour": time.Hour,
	}
	known := map[string]int64{}
	if place != budgets {
		for name, size := range constantsOf(all, budgets) {
			known["budget."+name] = size
		}
	}
	values := make(map[string]int64)
	for _, s := range all {
		if s.isTest() || s.path != place && s.pkg() != place {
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
					expr = identifier.ReplaceAllStringFunc(expr, func(name string) string {
						if value := cmp.Or(known[name], values[name]); value != 0 {
							return strconv.FormatInt(value, 10)
						}
						return name
					})
					for unit, d := range durations {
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

// budgets is the package from which other constants take their sizes.
const budgets = "internal/lib/budget"

var identifier = regexp.MustCompile(`\b[A-Za-z][\w.]*`)

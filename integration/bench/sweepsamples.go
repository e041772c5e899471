//go:build linux

package main

import (
	"maps"
	"slices"
	"strings"
)

// sampleValues returns the values of path variables, query parameters, fields and arguments, by their names.
// A call that changes something gets a page of its own.
func sampleValues(isChange bool) map[string]string {
	values := map[string]string{
		"path": "Team/Guide", "page": "Team/Guide", "user": "sam", "service": "hello", "group": "crew",
		"bucket": "shelf", "key": "key", "subject": "news", "account": "ada", "q": "page", "query": "page",
	}
	ofReads := map[string]string{
		"id": "$USER_ID", "hash": "$HEAD", "rev": "$REV", "from": "$REV", "in": "Team", "prefix": "Team/", "tag": "crew",
		"for": "ann", "sort": "title", "where": "status=open", "show": "owner", "follow": "true", "archived": "true",
		"topic": "writing", "name": "ada",
	}
	ofChanges := map[string]string{
		"path": "$PAGE", "page": "$PAGE", "from": "$PAGE", "to": "$PAGE-moved", "folder": "Team/Scratch", "base": "current",
		"text": "Text $N.", "html": "<b>Text</b>", "name": "sam", "group": "g$N", "key": "k$N", "n": "1", "value": "v", "data": "d",
	}
	if isChange {
		maps.Copy(values, ofChanges)
	} else {
		maps.Copy(values, ofReads)
	}
	return values
}

// sweepSamples returns the calls that the names of arguments do not tell, and those that the sweep must not make.
func sweepSamples() []sweepCall {
	return slices.Concat(screenSamples(), routeSamples(), commandSamples(), skippedCalls())
}

// sample returns a call that replaces the one which the sweep would make up.
func sample(source string, do step, before ...step) sweepCall {
	return sweepCall{source: source, do: do, before: before}
}

// further returns a sample that stands beside the other calls of its source.
func further(source, detail string, do step, before ...step) sweepCall {
	call := sample(source, do, before...)
	call.detail = detail
	return call
}

// getSample returns the call of a GET route at a path.
func getSample(route, path string) sweepCall {
	return sweepCall{source: "GET " + route, do: request("GET " + path)}
}

// getSamples returns further calls of a GET route, each with a suffix after the path.
func getSamples(route, path string, suffixes ...string) (calls []sweepCall) {
	for _, suffix := range suffixes {
		call := getSample(route, path+suffix)
		call.detail = suffix
		calls = append(calls, call)
	}
	return calls
}

func screenSamples() []sweepCall {
	return slices.Concat(
		getSamples("/{page}", "/Team/Guide", ".md", "?history", "?blame", "?edit", "?diff=$REV..$HEAD", "?print", "?move", "?delete", "?duplicate", "?files"),
		getSamples("/{page}", "/", "Home", "Team", "Team/Table", "Team/Everything", "Team/Missing?edit"),
		getSamples("/-/recent", "/-/recent", "?in=Team", "?author=ada"),
		getSamples("/-/recent.atom", "/-/recent.atom", "?in=Team"),
		getSamples("/-/pages", "/-/pages", "?in=Team"),
		getSamples("/-/tags", "/-/tags", "?tag=crew"),
		getSamples("/-/search", "/-/search", "?q=harbourmaster"),
		getSamples("/-/access", "/-/access", "?page=Team", "?page=Team/Guide", "?page=Library"),
		getSamples("~search", "~search", "?q=harbourmaster"),
		getSamples("~pages", "~pages", "?in=/&sort=title"),
		[]sweepCall{
			getSample("/-/static/{file}", "/-/static/share.js"),
			getSample("/-/notified/{path}", "/-/notified/Team/Guide?commit=$HEAD"),
			sample("POST /-/erase", request("POST /-/erase kind=page&path=$PAGE")),
			getSample("/{page}.json", "/guide.json"),
			getSample("/-/files/{path}", "/-/files/Team/Guide/plan.txt"),
			getSample("/wiki.git/info/refs", "/wiki.git/info/refs?service=git-upload-pack"),
			sample("POST /{page}", request("POST /$PAGE action=save&base=current&text=Text+$N")),
			further("POST /{page}", "preview", request("POST /$PAGE action=preview&text=Text+$N")),
			sample("POST /-/new", request("POST /-/new action=save&in=Team/Scratch&title=New+$N&text=Text")),
		},
	)
}

func routeSamples() []sweepCall {
	rule := request(`PUT ~access/rules {"folder": "$PAGE", "read": ["admins"], "write": ["admins"], "confirm": true}`)
	user := request(`POST ~users {"name": "u$N", "role": "reader"}`)
	return []sweepCall{
		sample("PUT ~pages/{path}", request(`PUT ~pages/$PAGE {"text": "Text $N.", "base": ["current"]}`)),
		further("PUT ~pages/{path}", "new", request(`PUT ~pages/$PAGE-new {"text": "Text $N."}`)),
		sample("POST ~move", request(`POST ~move {"from": "$PAGE", "to": "$PAGE-moved", "update_links": true}`)),
		sample("POST ~restore", request(`POST ~restore {"path": "$PAGE"}`), request("DELETE ~pages/$PAGE?base=current")),
		sample("POST ~revert", request(`POST ~revert {"path": "Team/Guide", "rev": "$REV", "base": ["current"]}`)),
		sample("POST ~undo", request(`POST ~undo {"by": "sam", "since": "2020-01-01T00:00:00Z"}`)),
		sample("PUT /-/files/{path}", request("PUT /-/files/$FILE?base=current Text $N.")),
		sample("DELETE /-/files/{path}", request("DELETE /-/files/$FILE?base=current")),
		sample("PUT ~access/rules", rule),
		sample("DELETE ~access/rules", request("DELETE ~access/rules?folder=$PAGE&confirm=true"), rule),
		sample("POST ~users", user),
		sample("PATCH ~users/{user}", request(`PATCH ~users/sam {"display_name": "Sam $N"}`)),
		sample("DELETE ~users/{user}", request("DELETE ~users/u$N"), user),
		sample("PATCH ~groups/{group}", request(`PATCH ~groups/g$N {"add": ["sam"]}`)),
		sample("DELETE ~groups/{group}", request("DELETE ~groups/g$N"), request(`PATCH ~groups/g$N {"add": ["sam"]}`)),
		sample("POST ~invitations", request(`POST ~invitations {"name": "i$N", "role": "reader"}`)),
		sample("POST ~erasures", request(`POST ~erasures {"kind": "page", "path": "$PAGE"}`)),
		further("POST ~erasures", "text", request(`POST ~erasures {"kind": "text", "text": "harbourmaster"}`)),
		sample("PUT ~services/{service}/{id}", request(`PUT ~services/echo/two {"address": "127.0.0.1:9", "version": "$N"}`)),
		sample("DELETE ~services/{service}/{id}", request("DELETE ~services/echo/i$N"), request(`PUT ~services/echo/i$N {"address": "127.0.0.1:9"}`)),
		sample("POST ~credit/transfers", request(`POST ~credit/transfers {"account": "sam", "amount": 1, "key": "t$N"}`)),
		sample("POST ~credit/grants", request(`POST ~credit/grants {"account": "sam", "amount": 9, "key": "g$N"}`)),
		sample("POST ~credit/revocations", request(`POST ~credit/revocations {"account": "ada", "amount": 1, "key": "r$N"}`)),
		sample("POST ~order", request(`POST ~order {"path": "Team/Guide", "before": "Team/Table"}`)),
		sample("POST ~merge", request(`POST ~merge {"path": "Team/Guide", "text": "Text.", "base": ["$HEAD"]}`)),
		sample("PUT ~editors/{path}", request("PUT ~editors/Team/Guide?tab=t1")),
		sample("DELETE ~editors/{path}", request("DELETE ~editors/Team/Guide?tab=t1")),
		sample("PUT ~access/guests", request(`PUT ~access/guests {"allowed": true}`)),
		sample("DELETE ~kv/{bucket}/{key}", request("DELETE ~kv/shelf/k$N"), request("PUT ~kv/shelf/k$N A value.")),
		sample("DELETE ~users/{user}/suspension", request("DELETE ~users/sam/suspension"), request("PUT ~users/sam/suspension")),
		sample("POST ~round/{service}", request(`POST ~round/ring {"address": "127.0.0.1:9"}`)),
		sample("POST /-/mcp", tool("read", `{"path": "Team/Guide"}`)),
		sample("tool edit", tool("edit", `{"path": "$PAGE", "replace": "A page.", "text": "Text $N."}`)),
		sample("POST /wiki.git/git-upload-pack", git("-C $DIR/clone fetch $GIT main")),
		further("POST /wiki.git/git-upload-pack", "clone", git("clone --bare $GIT $DIR/bare"), remove("$DIR/bare")),
		sample("POST /wiki.git/git-receive-pack", git("-C $DIR/clone push $GIT HEAD:main"),
			git("-C $DIR/clone fetch $GIT main"), git("-C $DIR/clone reset --hard FETCH_HEAD"),
			write("$DIR/clone/$PAGE-pushed.md"), git("-C $DIR/clone add $PAGE-pushed.md"), git("-C $DIR/clone commit -m Push")),
	}
}

// driveCalls are those of WebDAV, whose methods OpenAPI cannot describe.
func driveCalls() []sweepCall {
	const (
		source = " /-/dav/{path}"
		lock   = `<lockinfo xmlns="DAV:"><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>`
		patch  = `<propertyupdate xmlns="DAV:"><set><prop><colour xmlns="x:">red</colour></prop></set></propertyupdate>`
	)
	destination := "Destination: $URL/-/dav/Team/Scratch/moved$N.txt"
	return []sweepCall{
		getSample("/-/dav/{path}", "/-/dav/Team/Guide.md"),
		{source: "PROPFIND /-/dav", do: request("PROPFIND /-/dav/", "Depth: 1")},
		{source: "PROPFIND" + source, do: request("PROPFIND /-/dav/Team/", "Depth: 1")},
		sample("PUT"+source, request("PUT /-/dav/$FILE Text $N.")),
		sample("DELETE"+source, request("DELETE /-/dav/$FILE")),
		sample("MKCOL"+source, request("MKCOL /-/dav/Team/Scratch/d$N")),
		sample("COPY"+source, request("COPY /-/dav/$FILE", destination)),
		sample("MOVE"+source, request("MOVE /-/dav/$FILE", destination)),
		sample("LOCK"+source, request("LOCK /-/dav/$FILE "+lock)),
		sample("PROPPATCH"+source, request("PROPPATCH /-/dav/$FILE "+patch)),
	}
}

// commandSample returns the sample of a command, such as "page mv", with its arguments.
func commandSample(name, arguments string, before ...step) sweepCall {
	return sample("erwik "+name, command(name+" "+arguments), before...)
}

func commandSamples() []sweepCall {
	return []sweepCall{
		commandSample("page put", "$PAGE $DIR/text --base current", write("$DIR/text")),
		commandSample("page diff", "Team/Guide"),
		commandSample("page revert", "Team/Guide $REV"),
		commandSample("page restore", "$PAGE", request("DELETE ~pages/$PAGE?base=current")),
		commandSample("page undo", "--by sam --since 24h"),
		further("erwik page ls", "Team/Page", command("page ls Team/Page")),
		further("erwik page ls", "--sort", command("page ls --in / --sort title")),
		commandSample("file get", "$FILE"),
		commandSample("file log", "$FILE"),
		commandSample("file put", "$FILE-new.txt $DIR/text", write("$DIR/text")),
		commandSample("file mv", "$FILE $FILE-moved.txt"),
		commandSample("file rm", "$FILE"),
		commandSample("file restore", "$FILE", request("DELETE /-/files/$FILE?base=current")),
		commandSample("import", "$DIR/note --into $PAGE-imported"),
		commandSample("export", "$DIR/export", remove("$DIR/export")),
		commandSample("backup", "$DIR/backup", remove("$DIR/backup")),
		commandSample("access set", "$PAGE --read admins --write admins --yes"),
		commandSample("access rm", "$PAGE --yes", command("access set $PAGE --read admins --write admins --yes")),
		commandSample("user add", "u$N --role reader"),
		commandSample("user rm", "u$N", command("user add u$N --role reader")),
		commandSample("user invite", "i$N --role reader"),
		commandSample("user set", "sam --display-name S$N"),
		commandSample("user resume", "sam", command("user suspend sam")),
		commandSample("access link add", "$PAGE", command("access link allow")),
		commandSample("carry", "$DIR/stick", remove("$DIR/stick"), write("$DIR/stick/note")),
		commandSample("group add", "g$N sam"),
		commandSample("group rm", "g$N", command("group add g$N sam")),
		commandSample("kv get", "shelf key"),
		commandSample("kv rm", "shelf k$N", request("PUT ~kv/shelf/k$N A value.")),
		commandSample("logs", "hello"),
		commandSample("service logs", "hello"),
		commandSample("service register", "echo --address 127.0.0.1:9"),
		commandSample("redeploy", "hello --env N=$N"),
		commandSample("rollback", "hello"),
		commandSample("run", "$DIR/hello.js --name hello --min 1 --max 1 --env N=$N"),
		commandSample("stop", "s$N", command("run $DIR/hello.js --name s$N")),
		sample("DELETE ~deployments/{service}", request("DELETE ~deployments/s$N"), command("run $DIR/hello.js --name s$N")),
	}
}

// otherCalls are those that no list has.
func otherCalls() []sweepCall {
	return append(driveCalls(), []sweepCall{
		{source: "a call of a service", do: request("GET /-/call/hello/")},
		{source: "a new file in a synced folder", do: step{run: syncFile}},
		{source: "the routes of writing together", skip: "they need a session, and are timed in [together](#together)"},
	}...)
}

func skippedCalls() (calls []sweepCall) {
	for reason, sources := range map[string]string{
		"it is another name of a command":                                 "erwik service run, erwik service redeploy, erwik service rollback, erwik service stop, erwik service volume move, erwik service volume rebind, erwik service volume rm",
		"it would destroy data; the preview is timed as `POST ~erasures`": "erwik erase page, erwik erase file, erwik erase text, erwik erase revision, erwik erase deleted",
		"it runs until it is stopped":                                     "erwik serve, erwik lab, erwik farm serve, erwik mcp, erwik robin, erwik network events, erwik service watch, erwik topic sub",
		"it needs a lab or a farm":                                        "erwik lab cut, erwik lab kill, erwik lab list, erwik lab mend, erwik lab start, erwik farm add, erwik farm ls, erwik farm rm",
		"it would send to another host":                                   "POST ~mail/test, POST /-/admin/mail, erwik mail test, POST ~webhooks, erwik webhook add, erwik login",
		"it would change the mesh":                                        "POST ~network/recover, erwik network recover, POST ~repair/accept-loss, erwik token secret",
		"it works without a running node":                                 "erwik restore",
	} {
		for source := range strings.SplitSeq(sources, ", ") {
			calls = append(calls, sweepCall{source: source, skip: reason})
		}
	}
	return calls
}

// callsWithMatches names the calls that find more in a larger wiki: searches, suggestions, and lists by properties or links.
func callsWithMatches() []string {
	return []string{
		"GET ~search ?q=page", "GET /-/search ?q=page", "tool search", "erwik search",
		"GET ~suggest ?q=page", "GET /-/choose ?q=page",
		"GET ~wanted *", "GET /-/wanted", "GET ~orphans *", "GET /-/orphans",
	}
}

// callsOfWholeWiki names the calls that have to read all pages or commits, or the heads or properties of all pages.
func callsOfWholeWiki() []string {
	return []string{
		"erwik export", "GET /-/admin/export.zip *", "erwik backup", "GET ~backup *", "POST /-/admin/backups", "erwik carry",
		"POST /wiki.git/git-upload-pack clone", "GET /system/sitemap.json", "POST ~erasures *", "POST /-/erase",
		"GET ~doctor", "erwik doctor", "POST ~repair", "erwik repair", "GET /-/deleted", "GET /-/access ?page=Library", "POST ~undo", "erwik page undo",
		"GET /{page} Team/Everything", "GET ~pages ?in=/&sort=title", "GET ~pages ?sort=title", "GET ~pages ?where=status=open",
		"GET ~pages ?show=owner", "GET ~properties", "erwik page ls", "erwik page ls --sort",
	}
}

package integration

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/client"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

func TestMessagesDriveServices(t *testing.T) {
	t.Parallel()
	host := hostMesh(t, "js")[0]
	n := newNode(t, "e2", "--nats="+vacantAddress(t).String(), "--join", host.address).start().awaitReady()
	deploy := func(name, body string, flags ...string) {
		source := sourceDir(t, "index.js", "function handle(r) {"+body+"}")
		host.mustOperate(append([]string{"run", source, "--name", name}, flags...)...)
	}
	deploy("first", `if (r.body == "bad" || r.headers["erwik-attempt"] == 1) throw Error("not now"); return kv.put("b", "a/b c", r.body)`,
		"--on", "in.*", "--to", "middle", "--bucket", "b")
	deploy("second", `return kv.get(r.body) + " " + kv.get("b", "none")`, "--on", "middle", "--to", "out", "--bucket", "b", "--min", "0")
	deploy("cycle", `publish("round", r.body); return ""`, "--on", "round", "--subject", "round")
	deploy("nosy", `try { return eval(r.query.do) } catch (e) { return e.message }`)
	awaitRoutes(host, n)
	n.awaitServed("nosy/?do='up'", "up")
	awaitEqual(t, host, n)
	_, _, out := n.listenHTTP("", "out", "")
	_, _, dead := n.listenHTTP("", "dead.first", "")
	_, _, cycled := host.listenHTTP("", "dead.cycle", "")

	conn := n.nats("")
	noError(t, conn.Publish("in.a", []byte("bad")), conn.Publish("in.a", []byte("good")), conn.Publish("round", nil))
	noError(t, holds(nextMessage(t, out).Data, "good null"), holds(nextMessage(t, cycled).Headers, "hop limit"))
	letter := nextMessage(t, dead)
	noError(t, holds(letter.Data, "bad"), holds(letter.Headers, "5 attempts failed"), holds(letter.Headers, "in.a"))

	n.wantCall("nosy/?do='later'", http.StatusAccepted, "", api.ReplyToHeader, "out")
	noError(t, holds(nextMessage(t, out).Data, "later"))
	n.wantCall("nosy/", http.StatusForbidden, "", api.ReplyToHeader, "wiki.changed")
	for code, want := range map[string]string{
		"publish('out','x')": "may not publish to out", "kv.get('b','k')": "may not use the bucket b",
		"call('-','api/v1/pages').body": "a guest can only", "call('first','',{headers:{'Erwik-Reply-To':'out'}}).body": "may not publish",
	} {
		n.expect("GET", "/-/call/nosy/?do="+code, "", want)
	}
	host.wantRefusal("dead.first is not kept", "topic", "resend", "first")
	n.expect("GET", "/-/services", "", "<title>subject middle</title>")
	n.expect("GET", "/-/services/first", "", "<title>service second</title>")
	host.wantRefusal("must be free", "run", "wiki:Home", "--on", "a", "--price", "1")
	host.wantRefusal("only nodes publish", "run", "wiki:Home", "--on", "a", "--to", "wiki.changed")
}

func TestMessagesInGoClient(t *testing.T) {
	t.Setenv("ERWIK_NODE", "http://"+hostMesh(t, "js")[0].address)
	ctx, binary := t.Context(), "\xff\x00\n"
	noError(t, client.Keep(ctx, "a.>", time.Hour, 0), client.Publish(ctx, "a.b/c", []byte(binary)))
	topics, listErr := client.Topics(ctx)
	sub, err := client.Subscribe(ctx, "*.*", client.SubscribeOptions{From: "start"})
	noError(t, err, listErr, holds(topics, "[a.>]"))
	defer sub.Close()
	m, err := sub.Next()
	noError(t, err, holds(m.Subject+string(m.Data), "a.b/c"+binary))
	go func() {
		m, _ := sub.Next()
		client.Publish(ctx, m.Reply, append(m.Data, '!'))
	}()
	reply, err := client.Request(ctx, "b.ask", []byte("hello"))
	noError(t, err, holds(string(reply), "hello!"))

	bucket, key := client.Bucket("b"), "ä 100%?#/x"
	uri, err := bucket.Put(ctx, key, strings.NewReader(binary), 0)
	content, openErr := client.Open(ctx, uri)
	noError(t, err, openErr)
	value, err := io.ReadAll(content)
	keys, listErr := bucket.Keys(ctx)
	noError(t, err, listErr, content.Close(), holds(string(value), binary), holds(keys, key), bucket.Delete(ctx, key))
	if _, err := bucket.Get(ctx, key); !errors.Is(err, client.ErrNoKey) {
		t.Errorf("a deleted key: %v", err)
	}
}

func TestMessagesOutlastKills(t *testing.T) { checkJobs(t, 20, "js", "js") }

// checkJobs: all acknowledged jobs are done, although each host in turn is killed with its share of them.
func checkJobs(t *testing.T, perHost int, drivers ...string) {
	t.Parallel()
	all := hostMesh(t, drivers...)
	all[0].mustOperate("topic", "keep", "jobs.>")
	const slow = `function handle(r) { for (const end = Date.now() + 30; Date.now() < end;); return r.body }`
	all[0].mustOperate("run", sourceDir(t, "a.js", slow), "--name", "work", "--on", "jobs.new", "--to", "jobs.done", "--concurrency", "1", "--max", "1")
	open := map[string]bool{}
	for _, n := range all {
		n.awaitRunning("work", 1)
		for i := range perHost {
			job := fmt.Sprint(n.name, "-", i)
			eventually(t, "the job is acknowledged", func() error {
				_, body, err := n.do("POST", route.V1+"topics/jobs.new", nil, strings.NewReader(job))
				return errors.Join(err, holds(string(body), "sequence"))
			})
			open[job] = true
		}
		n.kill()
		n.start().awaitReady()
	}
	replayed, _, done := all[0].listenHTTP("", "jobs.done", "start")
	for _, m := range replayed {
		delete(open, m.Data)
	}
	for len(open) > 0 {
		delete(open, nextMessage(t, done).Data)
	}
}

func TestMessagesOfAForgottenNodeCanBeFinished(t *testing.T) {
	t.Parallel()
	all := hostMesh(t, "js", "js")
	n, gone := all[0], all[1]
	n.mustOperate("topic", "keep", "jobs.>")
	deploy := []string{"run", sourceDir(t, "a.js", `function handle(r) { return r.body }`), "--name", "work", "--on", "jobs.new", "--to", "jobs.done"}
	noError(t, holds(n.mustOperate(deploy...), "erwik topic keep 'dead.>'"))
	n.mustOperate("stop", "work", "--now")
	gone.awaitOutput("kept on 2 nodes", "topic", "pub", "jobs.probe", "x")
	gone.mustOperate("topic", "pub", "jobs.new", "orphan")
	awaitEqual(t, n, gone)
	gone.stop()
	n.awaitOutput("not done stay undone", "doctor")
	noError(t, holds(n.mustOperate("network", "forget", gone.name), "not done stay undone"))
	n.mustOperate(deploy...)
	n.awaitOutput("erwik topic resend work --orphans", "doctor")
	noError(t, holds(n.mustOperate("topic", "resend", "work", "--orphans"), "1 done, 0 failed"))
	noError(t, holds(n.mustOperate("topic", "sub", "jobs.done", "--from", "start", "--count", "1"), "orphan"))
	noError(t, holds(n.mustOperate("redeploy", "work", "--on", "jobs.other"), "waiting jobs of jobs.new stay undone"))
}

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
	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
)

func TestMessagesDriveServices(t *testing.T) {
	t.Parallel()
	host := harness.HostMesh(t, "js")[0]
	n := harness.NewNode(t, "e2", "--nats="+vacantAddress(t).String(), "--join", host.Address).Start().AwaitReady()
	deploy := func(name, body string, flags ...string) {
		source := harness.SourceDir(t, "index.js", "function handle(r) {"+body+"}")
		host.MustOperate(append([]string{"run", source, "--name", name}, flags...)...)
	}
	deploy("first", `if (r.body == "bad" || r.headers["erwik-attempt"] == 1) throw Error("not now"); return kv.put("b", "a/b c", r.body)`,
		"--on", "in.*", "--to", "middle", "--bucket", "b")
	deploy("second", `return kv.get(r.body) + " " + kv.get("b", "none")`, "--on", "middle", "--to", "out", "--bucket", "b", "--min", "0")
	deploy("cycle", `publish("round", r.body); return ""`, "--on", "round", "--subject", "round")
	deploy("nosy", `try { return eval(r.query.do) } catch (e) { return e.message }`)
	harness.AwaitRoutes(host, n)
	n.AwaitServed("nosy/?do='up'", "up")
	harness.AwaitEqual(t, host, n)
	_, _, out := n.ListenHTTP("", "out", "")
	_, _, dead := n.ListenHTTP("", "dead.first", "")
	_, _, cycled := host.ListenHTTP("", "dead.cycle", "")

	conn := n.NATS("")
	harness.NoError(t, conn.Publish("in.a", []byte("bad")), conn.Publish("in.a", []byte("good")), conn.Publish("round", nil))
	harness.NoError(t, harness.Holds(harness.NextMessage(t, out).Data, "good null"), harness.Holds(harness.NextMessage(t, cycled).Headers, "hop limit"))
	letter := harness.NextMessage(t, dead)
	harness.NoError(t, harness.Holds(letter.Data, "bad"), harness.Holds(letter.Headers, "5 attempts failed"), harness.Holds(letter.Headers, "in.a"))

	n.WantCall("nosy/?do='later'", http.StatusAccepted, "", api.ReplyToHeader, "out")
	harness.NoError(t, harness.Holds(harness.NextMessage(t, out).Data, "later"))
	n.WantCall("nosy/", http.StatusForbidden, "", api.ReplyToHeader, "wiki.changed")
	for code, want := range map[string]string{
		"publish('out','x')": "may not publish to out", "kv.get('b','k')": "may not use the bucket b",
		"call('-','api/v1/pages').body": "a guest can only", "call('first','',{headers:{'Erwik-Reply-To':'out'}}).body": "may not publish",
	} {
		n.Expect("GET", "/-/call/nosy/?do="+code, "", want)
	}
	host.WantRefusal("0 done, 1 failed again", "topic", "resend", "first") // its letter was kept without a rule
	n.Expect("GET", "/-/services", "", "<title>subject middle</title>")
	n.Expect("GET", "/-/services/first", "", "<title>service second</title>")
	host.WantRefusal("must be free", "run", "wiki:Home", "--on", "a", "--price", "1")
	host.WantRefusal("only nodes publish", "run", "wiki:Home", "--on", "a", "--to", "wiki.changed")
}

func TestMessagesInGoClient(t *testing.T) {
	t.Setenv("ERWIK_NODE", "http://"+harness.HostMesh(t, "js")[0].Address)
	ctx, binary := t.Context(), "\xff\x00\n"
	harness.NoError(t, client.Keep(ctx, "a.>", time.Hour, 0), client.Publish(ctx, "a.b/c", []byte(binary)))
	topics, listErr := client.Topics(ctx)
	sub, err := client.Subscribe(ctx, "*.*", client.SubscribeOptions{From: "start"})
	harness.NoError(t, err, listErr, harness.Holds(topics, "[a.>]"))
	defer sub.Close()
	m, err := sub.Next()
	harness.NoError(t, err, harness.Holds(m.Subject+string(m.Data), "a.b/c"+binary))
	go func() {
		m, _ := sub.Next()
		client.Publish(ctx, m.Reply, append(m.Data, '!'))
	}()
	reply, err := client.Request(ctx, "b.ask", []byte("hello"))
	harness.NoError(t, err, harness.Holds(string(reply), "hello!"))

	bucket, key := client.Bucket("b"), "ä 100%?#/x"
	uri, err := bucket.Put(ctx, key, strings.NewReader(binary), 0)
	content, openErr := client.Open(ctx, uri)
	harness.NoError(t, err, openErr)
	value, err := io.ReadAll(content)
	keys, listErr := bucket.Keys(ctx)
	harness.NoError(t, err, listErr, content.Close(), harness.Holds(string(value), binary), harness.Holds(keys, key), bucket.Delete(ctx, key))
	if _, err := bucket.Get(ctx, key); !errors.Is(err, client.ErrNoKey) {
		t.Errorf("a deleted key: %v", err)
	}
}

func TestMessagesOutlastKills(t *testing.T) { checkJobs(t, 20, "js", "js") }

// checkJobs: all acknowledged jobs are done, although each host in turn is killed with its share of them.
func checkJobs(t *testing.T, perHost int, drivers ...string) {
	t.Parallel()
	all := harness.HostMesh(t, drivers...)
	all[0].MustOperate("topic", "keep", "jobs.>")
	const slow = `function handle(r) { for (const end = Date.now() + 30; Date.now() < end;); return r.body }`
	all[0].MustOperate("run", harness.SourceDir(t, "a.js", slow), "--name", "work", "--on", "jobs.new", "--to", "jobs.done", "--concurrency", "1", "--max", "1")
	open := map[string]bool{}
	for _, n := range all {
		n.AwaitRunning("work", 1)
		for i := range perHost {
			job := fmt.Sprint(n.Name, "-", i)
			timing.Eventually(t, "the job is acknowledged", func() error {
				_, body, err := n.Do("POST", route.V1+"topics/jobs.new", nil, strings.NewReader(job))
				return errors.Join(err, harness.Holds(string(body), "sequence"))
			})
			open[job] = true
		}
		n.Kill()
		n.Start().AwaitReady()
	}
	replayed, _, done := all[0].ListenHTTP("", "jobs.done", "start")
	for _, m := range replayed {
		delete(open, m.Data)
	}
	for len(open) > 0 {
		delete(open, harness.NextMessage(t, done).Data)
	}
}

func TestMessagesOfAForgottenNodeCanBeFinished(t *testing.T) {
	t.Parallel()
	all := harness.HostMesh(t, "js", "js")
	n, gone := all[0], all[1]
	n.MustOperate("topic", "keep", "jobs.>")
	deploy := []string{"run", harness.SourceDir(t, "a.js", `function handle(r) { return r.body }`), "--name", "work", "--on", "jobs.new", "--to", "jobs.done"}
	n.MustOperate(deploy...)
	n.MustOperate("stop", "work", "--now")
	gone.AwaitOutput("kept on 2 nodes", "topic", "pub", "jobs.probe", "x")
	gone.MustOperate("topic", "pub", "jobs.new", "orphan")
	harness.AwaitEqual(t, n, gone)
	gone.Stop()
	n.AwaitOutput("not done stay undone", "doctor")
	harness.NoError(t, harness.Holds(n.MustOperate("network", "forget", gone.Name), "not done stay undone"))
	n.MustOperate(deploy...)
	n.AwaitOutput("erwik topic resend work --orphans", "doctor")
	harness.NoError(t, harness.Holds(n.MustOperate("topic", "resend", "work", "--orphans"), "1 done, 0 failed"))
	harness.NoError(t, harness.Holds(n.MustOperate("topic", "sub", "jobs.done", "--from", "start", "--count", "1"), "orphan"))
	harness.NoError(t, harness.Holds(n.MustOperate("redeploy", "work", "--on", "jobs.other"), "waiting jobs of jobs.new stay undone"))
}

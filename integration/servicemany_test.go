package integration

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/client"
)

// TestClient uses the package for Go programs.
func TestClient(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	t.Setenv("ERWIK_NODE", "http://"+n.address)
	program := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(w, io.MultiReader(strings.NewReader(r.Method+" "+r.URL.RequestURI()+" "), r.Body))
	}))
	t.Cleanup(program.Close)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if _, err := client.Resolve(ctx, "echo"); !errors.Is(err, client.ErrNoInstance) {
		t.Errorf("without an instance: %v", err)
	}
	address := strings.TrimPrefix(program.URL, "http://")
	r, err := client.Register(ctx, client.Instance{Service: "echo", Address: address})
	if err != nil {
		t.Fatal(err)
	}
	if found, err := client.Resolve(ctx, "echo"); !slices.Equal(found, []string{address}) {
		t.Fatalf("right after Register: %v, %v", found, err)
	}
	answer, err := client.Call(ctx, "echo", "POST", "/a?b=c", strings.NewReader("text"))
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	if text, err := io.ReadAll(answer.Body); err != nil || string(text) != "POST /a?b=c text" {
		t.Errorf("call: %v %q", err, text)
	}
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "it is gone", func() error {
		if _, err := client.Resolve(ctx, "echo"); !errors.Is(err, client.ErrNoInstance) {
			return fmt.Errorf("still there: %v", err)
		}
		return nil
	})
}

// webSocket runs a server and a client of Debian's python3-websockets. Its arguments are the server's port and the
// address to call.
const webSocket = `
import asyncio, sys, websockets
async def echo(ws):
    async for text in ws:
        await ws.send("echo " + text)
async def main():
    async with websockets.serve(echo, "127.0.0.1", int(sys.argv[1])):
        for _ in range(500):
            try:
                async with websockets.connect(sys.argv[2]) as ws:
                    for i in range(3):
                        await ws.send(str(i))
                        print(await ws.recv())
                return
            except websockets.exceptions.InvalidStatusCode: # not checked yet
                await asyncio.sleep(0.1)
asyncio.run(main())
`

func TestWebSocket(t *testing.T) {
	t.Parallel()
	first := newNode(t, "e1").start().awaitReady()
	second := newNode(t, "e2", "--join", first.address).start().awaitReady()
	port := freePort(t)
	address := "127.0.0.1:" + port
	if status, answer, err := first.do("PUT", "/-/api/v1/services/talk/one", jsonBody, strings.NewReader(`{"address":"`+address+`"}`)); err != nil || status/100 != 2 {
		t.Fatalf("register: %d %v %s", status, err, answer)
	}
	python := exec.Command("timeout", "90", "/usr/bin/python3", "-c", webSocket, port, "ws://"+second.address+"/-/call/talk/")
	python.Stderr = t.Output() // the library complains if it stops during a health check
	out, err := python.Output()
	if err != nil || string(out) != "echo 0\necho 1\necho 2\n" {
		t.Errorf("over the other node: %v\n%s", err, out)
	}
}

// TestBrowserService tries an endpoint on the page of a service.
func TestBrowserService(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	program := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(w, io.MultiReader(strings.NewReader("You sent "), r.Body))
	}))
	t.Cleanup(program.Close)
	body := `{"address":"` + strings.TrimPrefix(program.URL, "http://") + `","owner":"Ann",
		"endpoints":[{"method":"POST","path":"/echo","summary":"Returns the text","example":"hello"}]}`
	if status, answer, err := n.do("PUT", "/-/api/v1/services/echo/one", jsonBody, strings.NewReader(body)); err != nil || status/100 != 2 {
		t.Fatalf("register: %d %v %s", status, err, answer)
	}
	var list struct{ Items []struct{ State string } }
	eventually(t, "it works", func() error {
		if err := n.get("services/echo?healthy=1", &list); err != nil || len(list.Items) != 1 {
			return fmt.Errorf("%v %v", err, list)
		}
		return nil
	})
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.address + "/"))
	b.do(chromedp.Navigate("http://" + n.address + "/-/services"))
	b.click("main h2 a")
	b.await(`location.pathname == "/-/services/echo" && document.body.innerText.includes("Working")`)
	b.click("form[data-try] button")
	b.await(`document.querySelector("form[data-try] pre").innerText.includes("You sent hello")`)
}

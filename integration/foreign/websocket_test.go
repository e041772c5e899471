//go:build foreign

package foreign

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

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
	first := harness.NewNode(t, "e1").Start().AwaitReady()
	second := harness.NewNode(t, "e2", "--join", first.Address).Start().AwaitReady()
	port := harness.FreePort(t)
	address := "127.0.0.1:" + port
	if status, answer, err := first.Do("PUT", "/-/api/v1/services/talk/one", harness.JSONBody, strings.NewReader(`{"address":"`+address+`"}`)); err != nil || status/100 != 2 {
		t.Fatalf("register: %d %v %s", status, err, answer)
	}
	python := exec.Command("timeout", "90", "/usr/bin/python3", "-c", webSocket, port, "ws://"+second.Address+"/-/call/talk/")
	python.Stderr = t.Output() // the library complains if it stops during a health check
	out, err := python.Output()
	if err != nil || string(out) != "echo 0\necho 1\necho 2\n" {
		t.Errorf("over the other node: %v\n%s", err, out)
	}
}

//go:build network

package network

import (
	"bytes"
	"fmt"
	"net/http"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestNodeWithATenthOfTheRoom joins a wiki with 24 MB of files, when its disk can spare 2.4 MB.
func TestNodeWithATenthOfTheRoom(t *testing.T) {
	t.Parallel()
	const keptFree = 16<<20 + 64<<20/6 // the reserve and the headroom
	nodes := harness.Mesh(t, "e1", "e2")
	files := map[string][]byte{}
	for i := range 20 {
		name := fmt.Sprintf("scan%d.bin", i)
		files[name] = append(harness.RandomBytes(1_200_000), byte(i))
		files[name][0] = byte(i)
		nodes[0].PutFile(name, files[name])
	}
	small := harness.NewNode(t, "small", "--join", nodes[0].Address)
	disk := onSmallDisk(t, small)
	disk.leave(keptFree + 2_400_000)
	small.Start().AwaitReady()
	small.AwaitFinding("ACT +files: missing at this node: .* its disk has no room")

	for name, want := range files {
		status, got, err := small.Do(http.MethodGet, "/-/files/"+name, nil, nil)
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: got status %d, %d bytes, %v; want the file", name, status, len(got), err)
		}
	}
	small.MustPut("Minutes", "saved\n")
	files["upload.bin"] = harness.RandomBytes(100_000)
	small.PutFile("upload.bin", files["upload.bin"])
	nodes[0].PushPage("First", "pushed\n")
	nodes[1].PushPage("Second", "pushed\n")
	small.AwaitBody("/Second.md", "pushed")
	refusal, _ := harness.TryGit("/", "ls-remote", small.GitURL())
	harness.WantText(t, refusal, "no room for all attachments", nodes[0].GitURL())

	disk.grow("256m")
	for name, want := range files {
		small.AwaitFile(name, want)
	}
	harness.AwaitVoters(t, small, 3)
	small.PushPage("Third", "pushed\n")
	small.AwaitWell()
}

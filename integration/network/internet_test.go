//go:build network

package network

import (
	"bytes"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/integration/internal/wan"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/timing"
)

// A transfer by satellite needs 15 to 60 round trips, and may take 150. With one request or 64 KiB in each, it would
// need more than 180.
const (
	satellite    = 600 * time.Millisecond
	transferTime = 150 * satellite
	largeFile    = 12 << 20
	manyFiles    = 200
)

// farApart starts a node on each host. All join the first.
func farApart(w *harness.Network, args ...string) (all []*harness.Node) {
	for _, host := range w.Hosts {
		n := w.Node(host, args...)
		if len(all) > 0 {
			n.Args = append(slices.Clone(args), "--join", w.IP(w.Hosts[0])+":8000")
		}
		all = append(all, n.Start().AwaitReady())
	}
	return all
}

func bySatellite(t *testing.T, args ...string) (city, village *harness.Node) {
	all := farApart(harness.NewInternet(t, wan.Ordinary(satellite), "city", "village"), args...)
	harness.AwaitEqual(t, all...)
	return all[0], all[1]
}

// keepInUse saves a page now and then, until the test ends. A busy machine can fail a link's first rate tests, and
// without a commit the next one comes only after an hour. Until then, messages and objects are paced.
func keepInUse(t *testing.T, n *harness.Node) {
	var saving sync.WaitGroup
	saving.Go(func() {
		for i := 0; task.Sleep(t.Context(), 5*time.Second); i++ {
			if _, _, err := n.Put(fmt.Sprint("Note", i), "text\n"); err != nil {
				t.Errorf("save a page: %v", err)
			}
		}
	})
	t.Cleanup(func() {
		saving.Wait()
		t.Log("the links:", n.Exchange("", "GET", "network/links", ""))
	})
}

func wantInTime(t *testing.T, took time.Duration) {
	t.Helper()
	t.Log("the transfer took", took)
	if took > transferTime {
		t.Errorf("that is more than %v", transferTime)
	}
}

// awaitBacklog waits until a node has fetched its files without a reader.
func awaitBacklog(n *harness.Node, files uint64) {
	n.T.Helper()
	took := timing.Within(n.T, transferTime, "all files arrive", func() error {
		var s api.Status
		if err := n.Get("status", &s); err != nil {
			return err
		}
		if s.Files != files || s.FilesMissing > 0 {
			return fmt.Errorf("%d files are known, and %d of those missing", s.Files, s.FilesMissing)
		}
		return nil
	})
	n.T.Log("the files arrived after", took)
}

func TestSatelliteCarriesAPhoto(t *testing.T) {
	t.Parallel()
	city, village := bySatellite(t)
	photo := harness.RandomBytes(largeFile)
	city.PutFile("photo.jpg", photo)
	awaitBacklog(village, 1)
	village.AwaitFile("photo.jpg", photo)
}

func TestSatelliteCarriesManyFiles(t *testing.T) {
	t.Parallel()
	city, village := bySatellite(t)
	for i := range manyFiles {
		city.PutFile(fmt.Sprint(i, ".jpg"), harness.RandomBytes(3000+i))
	}
	awaitBacklog(village, manyFiles)
	for i := range manyFiles {
		village.AwaitFile(fmt.Sprint(i, ".jpg"), harness.RandomBytes(3000+i))
	}
}

func TestSatelliteCarriesAnObject(t *testing.T) {
	t.Parallel()
	city, village := bySatellite(t)
	keepInUse(t, city)
	film := harness.RandomBytes(largeFile)
	city.Send("", "PUT", "kv/films/intro", string(film))
	took := timing.Within(t, transferTime, "the object arrives", func() error {
		status, got, err := village.Do("GET", "/-/api/v1/kv/films/intro", nil, nil)
		if err == nil && !bytes.Equal(got, film) {
			err = fmt.Errorf("status %d with %d bytes", status, len(got))
		}
		return err
	})
	wantInTime(t, took) // one request may outlast the wait
}

func TestSatelliteCarriesKeptMessages(t *testing.T) {
	t.Parallel()
	const size = 512 << 10
	city, village := bySatellite(t, harness.NATSFlag)
	keepInUse(t, city)
	city.MustOperate("topic", "keep", "log.>")
	village.AwaitBody("topics", "log.")
	var want []string
	for i := range largeFile / size {
		want = append(want, fmt.Sprintf("%x", harness.RandomBytes(size/2+i)))
		city.Send("", "POST", "topics/log.a", want[i])
	}
	begin := time.Now()
	got, _, events := village.ListenHTTP("", "log.>", "start")
	for len(got) < len(want) {
		got = append(got, harness.NextMessage(t, events))
	}
	wantInTime(t, time.Since(begin))
	for i := range want {
		if got[i].Data != want[i] {
			t.Errorf("message %d differs", i)
		}
	}
}

// TestThreeCitiesCanLoseOne kills each node in turn, the leader first.
//
//suite:timing
func TestThreeCitiesCanLoseOne(t *testing.T) {
	t.Parallel()
	all := farApart(harness.NewInternet(t, wan.Ordinary(150*time.Millisecond), "e1", "e2", "e3"))
	texts := map[string]string{"Home": "before\n"}
	defer logLinksIfFailed(t, all)
	all[0].MustPut("Home", texts["Home"])
	t.Log("three voters after", harness.AwaitVoters(t, all[0], 3))
	leader := slices.Index(all, awaitLeader(t, all...))
	all[0], all[leader] = all[leader], all[0]
	for turn, lost := range all {
		for _, n := range all {
			harness.AwaitVoters(t, n, 3)
		}
		harness.AwaitSameMain(t, timing.Patience, texts, all...)
		survivor := all[(turn+1)%len(all)]
		page := "Without-" + lost.Name
		texts[page] = "pushed\n"

		lost.Kill()
		begin := time.Now()
		survivor.PushPage(page, texts[page])
		timing.Target(t, "a push without "+lost.Name, time.Since(begin), 30*time.Second)

		lost.Address = ":8000"
		lost.Start().AwaitReady()
	}
	harness.AwaitSameMain(t, timing.Patience, texts, all...)
}

// logLinksIfFailed shows the costs of links, by which nodes choose voters and sources.
func logLinksIfFailed(t *testing.T, all []*harness.Node) {
	if !t.Failed() {
		return
	}
	for _, n := range all {
		out, err := n.Exec("sh", "-c", `"$0" status; "$0" network links`, harness.Binary())
		t.Logf("%s: %v\n%s\n%s", n.Name, err, out, n.Log)
	}
}

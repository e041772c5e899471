package lab

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/node"
)

const satellite = 600 * time.Millisecond

// inBothDirections runs a check on a delayed wire, under a fake clock. It fails if a goroutine outlives the connection.
func inBothDirections(t *testing.T, rate int64, check func(t *testing.T, from, to net.Conn)) {
	for _, direction := range []int{outward, inward} {
		synctest.Test(t, func(t *testing.T) {
			w := newWire()
			w.rate = rate
			w.roundTrip = satellite
			near, far := net.Pipe()
			ends := []net.Conn{w.wrap(near, 0), far}
			defer time.Sleep(2 * lingerTime)
			defer ends[0].Close()
			check(t, ends[direction], ends[1-direction])
		})
	}
}

func TestDelayKeepsTheRate(t *testing.T) {
	for _, c := range []struct {
		rate     int64
		size     int
		transfer time.Duration
	}{
		{0, 1, 0},
		{0, 12_500_000, 0},
		{12_500_000, 25_000_000, 2 * time.Second},
		{125_000, 1_250_000, 10 * time.Second},
		{250, 25_000, 100 * time.Second},
	} {
		sent := make([]byte, c.size)
		rand.NewChaCha8([32]byte{}).Read(sent)
		inBothDirections(t, c.rate, func(t *testing.T, from, to net.Conn) {
			begin := time.Now()
			go func() {
				from.Write(sent)
				from.Close()
			}()
			got, err := io.ReadAll(to)
			if err != nil || !bytes.Equal(got, sent) {
				t.Errorf("%+v: got %d bytes, %v", c, len(got), err)
			}
			withHeaders := c.transfer * 106 / 100
			if took := time.Since(begin) - satellite/2; took < c.transfer || took > withHeaders {
				t.Errorf("%+v: took half a round trip and %s", c, took)
			}
		})
	}
}

func TestDelayBoundsUnreadBytes(t *testing.T) {
	for rate, limit := range map[int64]int{0: maxInFlight + 128<<10, 250: 2 * wireBuffer} {
		inBothDirections(t, rate, func(t *testing.T, from, _ net.Conn) {
			from.SetDeadline(time.Now().Add(time.Hour))
			if n, err := from.Write(make([]byte, 2*limit)); n > limit || !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Errorf("at %d B/s, %d bytes wait for a reader: %v", rate, n, err)
			}
		})
	}
}

func TestDelayLosesNothingAtADeadline(t *testing.T) {
	inBothDirections(t, 0, func(t *testing.T, from, to net.Conn) {
		io.WriteString(from, "late")
		from.Close()
		to.SetReadDeadline(time.Now().Add(satellite / 4))
		if got, err := io.ReadAll(to); len(got) > 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("too early: %q, %v", got, err)
		}
		to.SetReadDeadline(time.Time{})
		if got, err := io.ReadAll(to); string(got) != "late" || err != nil {
			t.Errorf("afterwards: %q, %v", got, err)
		}
	})
}

func TestDelaysAreListed(t *testing.T) {
	l := newLab("", 3, node.Config{})
	if err := errors.Join(l.delay("e3-e1,e2=150ms"), l.throttle("e1-e3", 250)); err != nil {
		t.Fatal(err)
	}
	var list strings.Builder
	l.list(&list)
	if want := "e1-e3  2 kbit/s, round trip 150 ms\ne2-e3  round trip 150 ms\n"; !strings.HasSuffix(list.String(), want) {
		t.Errorf("got\n%s\nwant at its end\n%s", &list, want)
	}
	text, err := json.Marshal(l.facts().Links[0])
	if string(text) != `{"link":"e1-e3","cut":false,"bytes_per_s":250,"delay_ms":150}` {
		t.Errorf("got %s, %v", text, err)
	}
}

func TestDelayWithoutRelaySetsApart(t *testing.T) {
	for option, want := range map[string]bool{"e1-e3=1s": false, "e1,e2-e3=1s": true} {
		l := newLab("", 3, node.Config{})
		if err := l.delay(option); err != nil || l.apart("e1", "e3") != want || l.hasSites() != want {
			t.Errorf("%s: %v; want apart: %t", option, err, want)
		}
	}
}

func TestWrongDelaysAreRefused(t *testing.T) {
	for option, want := range map[string]string{
		"150ms":         "like e1-e3=150ms",
		"e1-e3":         "like e1-e3=150ms",
		"e1=150ms":      "like e1-e3=150ms",
		"e1-e3=150":     "like 150ms",
		"e1-e3=-1s":     "from 1ms to 2s",
		"e1-e3=150s":    "from 1ms to 2s",
		"e1-e9=1s":      "the nodes are e1, e2, e3",
		"e1,e2-e2=1s":   `"e2-e2": unknown`,
		"e1,e1-e2=10ms": "delayed twice",
	} {
		err := newLab("", 3, node.Config{}).delay(option)
		if !errors.As(err, new(OptionError)) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", option, err, want)
		}
	}
}

package rpc

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func aSecond() Limits { return Limits{Time: time.Second, MaxLine: 100} }

// servedBy is a mesh whose nodes all serve their streams alike.
func servedBy(serve func(net.Conn)) Mesh {
	return OpenFunc(func(context.Context, Node, string) (net.Conn, error) {
		near, far := net.Pipe()
		go func() {
			defer far.Close()
			serve(far)
		}()
		return near, nil
	})
}

func stall(conn net.Conn) { io.Copy(io.Discard, conn) }

func echo(_ context.Context, text string) (string, error) { return text, nil }

func TestCallOnTheWire(t *testing.T) {
	mesh := servedBy(func(conn net.Conn) {
		request := make([]byte, 6)
		if io.ReadFull(conn, request); string(request) == "[1,2]\n" {
			io.WriteString(conn, "3\n")
		}
	})
	if got, err := Call[int](t.Context(), mesh, Node{}, "erwik-test", []int{1, 2}, aSecond()); got != 3 || err != nil {
		t.Errorf("got %d and %v", got, err)
	}
}

func TestHandleOnTheWire(t *testing.T) {
	tooLong := `"` + strings.Repeat("x", 10_000) + "\"\n"
	for request, want := range map[string]string{"\"a\"\n": "\"a\"\n", "no JSON\n": "", tooLong: ""} {
		near, far := net.Pipe()
		go Handle(t.Context(), far, aSecond(), echo)
		io.WriteString(near, request)
		if got, _ := io.ReadAll(near); string(got) != want {
			t.Errorf("%.20q gets %q, want %q", request, got, want)
		}
	}
}

func TestNoRequestTakesNoLine(t *testing.T) {
	onlyWrites := servedBy(func(conn net.Conn) { io.WriteString(conn, "7\n") })
	if got, err := Call[int](t.Context(), onlyWrites, Node{}, "erwik-test", NoRequest{}, aSecond()); got != 7 || err != nil {
		t.Errorf("got %d and %v", got, err)
	}
	near, far := net.Pipe()
	go Handle(t.Context(), far, aSecond(), func(context.Context, NoRequest) (int, error) { return 7, nil })
	if got, _ := io.ReadAll(near); string(got) != "7\n" {
		t.Errorf("got %q", got)
	}
}

func TestCallWithoutAnswer(t *testing.T) {
	fails := func(context.Context, string) (string, error) { return "half", errors.New("broken") }
	tooLong := func(context.Context, string) (string, error) { return strings.Repeat("x", 10_000), nil }
	neverOpens := func(ctx context.Context, _ Node, _ string) (net.Conn, error) {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	for name, c := range map[string]struct {
		mesh           Mesh
		patience, want time.Duration
	}{
		"never opens": {OpenFunc(neverOpens), time.Hour, time.Second},
		"stalls":      {servedBy(stall), time.Hour, time.Second},
		"cancelled":   {servedBy(stall), time.Millisecond, time.Millisecond},
		"fails":       {servedBy(func(conn net.Conn) { Handle(context.Background(), conn, aSecond(), fails) }), time.Hour, 0},
		"too long":    {servedBy(func(conn net.Conn) { Handle(context.Background(), conn, aSecond(), tooLong) }), time.Hour, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), c.patience)
			defer cancel()
			began := time.Now()
			got, err := Call[string](ctx, c.mesh, Node{}, "erwik-test", "a", aSecond())
			if took := time.Since(began); got != "" || err == nil || took != c.want {
				t.Errorf("%s: got %.20q and %v after %v", name, got, err, took)
			}
		})
	}
}

func TestHandleGivesUpOnSilence(t *testing.T) {
	for patience, want := range map[time.Duration]time.Duration{time.Hour: time.Second, time.Millisecond: time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			_, far := net.Pipe()
			began := time.Now()
			if err := Handle(ctx, far, aSecond(), echo); err == nil || time.Since(began) != want {
				t.Errorf("got %v after %v, want an error after %v", err, time.Since(began), want)
			}
		})
	}
}

func TestAskAllAsksAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		waits := []time.Duration{time.Hour, time.Second, time.Minute}
		got := AskAll(waits, func(wait time.Duration) time.Duration { return (<-time.After(wait)).Sub(began) })
		if !slices.Equal(got, waits) {
			t.Errorf("got %v", got)
		}
	})
}

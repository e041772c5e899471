package lab

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// labSocket is the socket of a running lab. Only its user can open it.
func labSocket() string {
	return filepath.Join(os.TempDir(), fmt.Sprintf("erwik-lab-%d.sock", os.Getuid()))
}

// control accepts commands from other terminals, until stop is called.
func (l *lab) control() (stop func(), err error) {
	path := labSocket()
	if conn, err := net.Dial("unix", path); err == nil {
		conn.Close()
		return nil, errors.New("another lab is running")
	}
	os.Remove(path)
	listener, err := net.Listen("unix", path)
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(path, 0o600); err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	server := &http.Server{Handler: http.HandlerFunc(l.command), ReadHeaderTimeout: 5 * time.Second}
	done := make(chan struct{})
	go func() {
		defer close(done)
		server.Serve(listener)
	}()
	return func() {
		server.Close()
		<-done
		os.Remove(path)
	}, nil
}

// command executes one command, and answers with the new state.
func (l *lab) command(w http.ResponseWriter, r *http.Request) {
	what := r.FormValue("what")
	var err error
	switch verb := strings.TrimPrefix(r.URL.Path, "/"); verb {
	case "cut", "mend":
		var wire *wire
		if wire, err = l.wire(what); err == nil {
			wire.setCut(verb == "cut")
		}
	case "kill":
		if err = l.killAndShow(r.Context(), flushed{w}, what); err == nil {
			return
		}
	case "start":
		err = l.start(what)
	case "list":
		if what == "json" {
			w.Header().Set("Content-Type", "application/json")
			json.NewEncoder(w).Encode(l.facts())
			return
		}
	default:
		err = fmt.Errorf("unknown command %q", verb)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	l.list(w)
}

// flushed sends each write at once, so that the other terminal shows what a command waits for.
type flushed struct{ w http.ResponseWriter }

func (f flushed) Write(p []byte) (int, error) {
	n, err := f.w.Write(p)
	if err != nil {
		return n, err
	}
	return n, http.NewResponseController(f.w).Flush()
}

// Ask sends a command to the running lab, and prints the answer.
func Ask(ctx context.Context, out io.Writer, verb, what string) error {
	client := &http.Client{Timeout: deathPatience + 30*time.Second, Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, "unix", labSocket())
		},
	}}
	defer client.CloseIdleConnections()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://lab/"+verb, strings.NewReader(url.Values{"what": {what}}.Encode()))
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	answer, err := client.Do(r)
	if err != nil {
		return fmt.Errorf("no lab is running (%w). Start one: erwik lab --keep", err)
	}
	defer answer.Body.Close()
	body := io.LimitReader(answer.Body, 1<<20)
	if answer.StatusCode == http.StatusOK {
		_, err = io.Copy(out, body)
		return err
	}
	text, err := io.ReadAll(body)
	if err != nil {
		return fmt.Errorf("read answer of the lab: %w", err)
	}
	return errors.New(strings.TrimSpace(string(text)))
}

package runtime

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/grpcwire"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/driver"
)

// This file checks the health of a guest once, and keeps that out of its log.

const (
	// probeTime is how long a guest has to close a probe's connection, before it gets a request instead.
	probeTime = 500 * time.Millisecond
	// trialProbes allows for a program that still tells of its start.
	trialProbes = 3
	// checkLineTime is how long after the start of a check its line may appear in the guest's output.
	checkLineTime = time.Second
)

// check asks for the service's check path. Without one, any response to "OPTIONS *" will do.
func (i *instance) check(ctx context.Context) error {
	path := i.v.Spec.Check
	switch {
	case i.v.isWorker(): // watchProcess notices its end
		return context.Cause(i.ctx)
	case i.v.Spec.speaksH2C() && path == "":
		return i.checkGreeting(ctx)
	case i.v.Spec.speaksH2C() && path == grpcwire.HealthPath:
		return i.checkGRPC(ctx)
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://localhost"+path, nil)
	if err != nil {
		return err
	}
	if path == "" {
		r.Method, r.URL.Opaque = http.MethodOptions, "*"
	}
	r.Host = i.checkAs.of(&i.v.Spec)
	i.log.expectCheck(r.URL.Path)
	response, err := i.client.RoundTrip(r)
	if err != nil {
		return errNoResponse
	}
	defer response.Body.Close()
	io.CopyN(io.Discard, response.Body, 4<<10)
	if path != "" && response.StatusCode/100 != 2 {
		i.checkAs.refused()
		err := fmt.Errorf("its health check returns %d", response.StatusCode)
		if response.StatusCode < http.StatusInternalServerError { // the path is wrong, and not what the program depends on
			return child.Blame(err)
		}
		return err
	}
	i.checkAs.accepted = true
	return nil
}

// checkName is the host name in checks. Many apps accept only their own, so a starting guest gets each in turn.
type checkName struct {
	turn     int
	accepted bool
}

func (c *checkName) of(s *spec) string {
	names := slices.Concat([]string{"localhost"}, s.Hosts, []string{s.Name + ".service.erwik"})
	return names[c.turn%len(names)]
}

func (c *checkName) refused() {
	if !c.accepted {
		c.turn++
	}
}

var errNoResponse = errors.New("it does not respond on $PORT")

// probe reports whether a server closes a connection that has ended without a request. Few servers log that, and
// no handler sees it. Unlike a mere connection, which the kernel accepts, it needs the program to run.
func (i *instance) probe() bool {
	ctx, cancel := context.WithTimeout(i.ctx, probeTime)
	defer cancel()
	conn, err := i.guest.Dial(ctx)
	if err != nil {
		return false
	}
	defer conn.Close()
	tcp, isTCP := conn.(*net.TCPConn)
	if !isTCP || errors.Join(tcp.SetDeadline(time.Now().Add(probeTime)), tcp.CloseWrite()) != nil {
		return false
	}
	_, err = io.Copy(io.Discard, tcp)
	return err == nil
}

// takesProbes ends a trial, and reports whether the guest has stayed alive and silent after a probe.
func (i *instance) takesProbes() bool {
	if driver.Sandboxed(i.v.Plan.Driver) || i.v.Spec.Check != "" || i.v.Spec.speaksH2C() || i.v.isWorker() {
		return false
	}
	for range trialProbes {
		before := i.log.written()
		if !i.probe() || !task.Sleep(i.ctx, trialPause) {
			return false
		}
		if i.log.written() == before {
			return i.probe() // the first may have ended only its server
		}
	}
	return false
}

// defaultCheckLine matches how servers log "OPTIONS *", or that they do not know this method.
var defaultCheckLine = regexp.MustCompile(`OPTIONS.*(\*|%2A)|\*.*OPTIONS|'OPTIONS'`)

// structuredCheckLine matches a log of fields, which may have another path in place of the star.
var structuredCheckLine = regexp.MustCompile(`(?i:method)\W{1,4}OPTIONS`)

// checkLine recognises the line that a check leaves in an access log.
type checkLine struct {
	path  string // empty for the default check
	until time.Time
}

// take reports whether a line is that of the check. Of those that a real call could cause, it takes only one.
func (c *checkLine) take(line string) bool {
	switch {
	case time.Now().After(c.until):
		return false
	case c.path == "" && defaultCheckLine.MatchString(line):
		return true
	case c.path == "" && structuredCheckLine.MatchString(line), logsGet(line, c.path):
		c.until = time.Time{}
		return true
	}
	return false
}

func logsGet(line, path string) bool {
	words := strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(" \t\"'=?,\x1b", r) })
	return strings.Contains(line, http.MethodGet) && slices.Contains(words, path)
}

// expectCheck precedes a check of a path, which is empty for the default one.
func (w *lineWriter) expectCheck(path string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.check = checkLine{path: path, until: time.Now().Add(checkLineTime)}
}

package bus

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

const (
	// upstreamGrace is how long the server may take to connect.
	upstreamGrace = 5 * time.Second
	// lossMemory is how long a lost connection is reported.
	lossMemory  = time.Hour
	maxGreeting = 64 << 10
)

// upstreamState is what is known about the connection to the upstream.
type upstreamState struct {
	mu         sync.Mutex
	connection uint64    // the server's ID of it; 0 while there is none
	downSince  time.Time // of the start, or of the last loss
	lost       time.Time // zero if no connection has ended
	maxPayload int64     // that the upstream allows its clients
	unreached  error     // why the last check found no server
}

// ReviewUpstream notices that the connection to the upstream has ended, even if a new one has replaced it.
func (b *Bus) ReviewUpstream() {
	if b.cfg.Upstream == "" {
		return
	}
	connection := uint64(0)
	if leaves, err := serverOf(b).Leafz(nil); err == nil && len(leaves.Leafs) > 0 {
		connection = leaves.Leafs[0].ID
	}
	u := &b.upstream
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.connection != 0 && connection != u.connection {
		u.lost, u.downSince = time.Now(), time.Now()
	}
	u.connection = connection
}

// CheckUpstream reads the greeting of the upstream, which says how large its messages may be.
func (b *Bus) CheckUpstream(ctx context.Context) {
	urls, err := ParseUpstream(b.cfg.Upstream)
	if err != nil { // there is none
		return
	}
	var maxPayload int64
	for _, address := range urls {
		if maxPayload, err = readGreeting(ctx, address); err == nil {
			break
		}
	}
	b.ReviewUpstream()
	b.upstream.mu.Lock()
	defer b.upstream.mu.Unlock()
	b.upstream.maxPayload, b.upstream.unreached = maxPayload, err
}

// readGreeting returns 0 for a server that greets only after a TLS handshake.
func readGreeting(ctx context.Context, address *url.URL) (maxPayload int64, err error) {
	port := cmp.Or(address.Port(), strconv.Itoa(server.DEFAULT_LEAFNODE_PORT))
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(address.Hostname(), port))
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	verb := make([]byte, len("INFO "))
	var info struct {
		MaxPayload int64 `json:"max_payload"`
	}
	if _, err := io.ReadFull(conn, verb); err == nil && string(verb) == "INFO " {
		json.NewDecoder(io.LimitReader(conn, maxGreeting)).Decode(&info) // otherwise the limit is unknown
	}
	return info.MaxPayload, nil
}

// UpstreamFindings reports the state of the upstream, if there is one.
func (b *Bus) UpstreamFindings() (all []api.Finding) {
	urls, err := ParseUpstream(b.cfg.Upstream)
	if err != nil {
		return nil
	}
	hosts := strings.Join(api.Map(urls, func(u *url.URL) string { return u.Host }), ", ") // without passwords
	add := func(level, text, do string) {
		all = append(all, api.Finding{Level: level, About: "upstream", Text: hosts + " " + text, Do: do})
	}
	u := &b.upstream
	u.mu.Lock()
	defer u.mu.Unlock()
	down := "is not connected, so no messages pass"
	lately := !u.lost.IsZero() && time.Since(u.lost) < lossMemory
	switch {
	case u.connection == 0 && u.unreached != nil:
		add(api.LevelAct, fmt.Sprintf("%s: %v", down, u.unreached), "start it, or correct --nats-upstream")
	case u.connection == 0 && time.Since(u.downSince) > upstreamGrace:
		add(api.LevelAct, down, "check the port, the password and the certificate in --nats-upstream; the log has its errors")
	case u.connection == 0:
		add(api.LevelNote, "is being connected", "wait a moment")
	case lately:
		add(api.LevelNote, "is connected, but was lost "+words.Duration(time.Since(u.lost))+" ago, with the messages of that time", "")
	default:
		add(api.LevelOK, "is connected", "")
	}
	if u.maxPayload > MaxMessage {
		level := api.LevelNote
		if lately {
			level = api.LevelAct
		}
		add(level, fmt.Sprintf("allows messages of %s, and one above %s cuts the connection", words.Size(uint64(u.maxPayload)), words.Size(MaxMessage)),
			"set  max_payload: 1MB  there")
	}
	return all
}

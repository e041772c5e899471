package bus

import (
	"cmp"
	"crypto/subtle"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/secret/guess"
)

// clients remembers on what grounds each connection was admitted.
type clients struct {
	mu       sync.Mutex
	admitted map[uint64]admission
	guesses  *guess.Limiter
}

type admission struct {
	token   string
	from    netip.Addr
	readAll bool
}

func newClients(guesses *guess.Limiter) clients {
	return clients{admitted: map[uint64]admission{}, guesses: cmp.Or(guesses, guess.ForTokens())}
}

type authenticator struct{ *Bus }

// Check implements server.Authentication.
func (b authenticator) Check(c server.ClientAuthentication) bool {
	token := cmp.Or(c.GetOpts().Token, c.GetOpts().Password)
	if subtle.ConstantTimeCompare([]byte(token), []byte(b.secret)) == 1 {
		return true
	}
	if b.cfg.Listen == "" {
		return false
	}
	<-b.open
	p := b.cfg.Identify(token, addressOf(c))
	if !admit(&b.clients, c, token, p) {
		return false
	}
	c.RegisterUser(&server.User{Username: p.Name, Permissions: permissions(p)})
	return true
}

// addressOf returns the IP address of a client. It is not valid if the client has none.
func addressOf(c server.ClientAuthentication) netip.Addr {
	remote, _ := netip.ParseAddrPort(fmt.Sprint(c.RemoteAddress()))
	return remote.Addr()
}

func admit(cs *clients, c server.ClientAuthentication, token string, p authz.Principal) bool {
	id := c.GetID()
	if token != "" && !strings.HasPrefix(token, authz.TokenPrefix) && !p.Can(authz.Operate) { // others are too long to guess
		who := guess.Client(fmt.Sprint(c.RemoteAddress()))
		err := cs.guesses.Check(time.Now(), who, token, func(string) bool { return p.Can(authz.Edit) })
		if err != nil {
			return false
		}
	}
	cs.mu.Lock()
	defer cs.mu.Unlock()
	// After a second CONNECT, subscriptions would outlive the token that allowed them.
	if _, again := cs.admitted[id]; again || !p.Can(authz.Edit) {
		return false
	}
	cs.admitted[id] = admission{token, addressOf(c), p.Can(authz.ReadAll)}
	return true
}

// permissions tells the server what [authz.Principal.CheckPublish] and CheckSubscribe decide for HTTP. It grants no
// "response permission", with which a client could publish anywhere by sending itself a request.
func permissions(p authz.Principal) *server.Permissions {
	publish := &server.SubjectPermission{Deny: []string{subject.Wiki, subject.System}}
	subscribe := &server.SubjectPermission{Deny: []string{subject.System, "> " + LocalQueue + ">"}}
	if !p.Can(authz.ReadAll) {
		subscribe.Deny = append(subscribe.Deny, subject.Wiki)
	}
	if p.Limits != nil {
		publish.Allow = append(slices.Clone(p.Limits.Subjects), subject.Inboxes)
		subscribe.Allow = append(slices.Clone(p.Limits.Subjects), "_INBOX."+p.Token+".>")
	}
	return &server.Permissions{Publish: publish, Subscribe: subscribe}
}

// Review disconnects clients whose rights have changed, and those that take too much memory.
func (b *Bus) Review() {
	b.clients.mu.Lock()
	admitted := maps.Clone(b.clients.admitted)
	b.clients.mu.Unlock()
	for id, a := range admitted {
		if p := b.cfg.Identify(a.token, a.from); !p.Can(authz.Edit) || p.Can(authz.ReadAll) != a.readAll {
			serverOf(b).DisconnectClientByID(id)
		}
		if serverOf(b).GetClient(id) == nil {
			b.clients.mu.Lock()
			delete(b.clients.admitted, id)
			b.clients.mu.Unlock()
		}
	}
	if len(admitted) > 0 {
		b.shed()
	}
}

func (b *Bus) shed() {
	list, err := serverOf(b).Connz(&server.ConnzOptions{Sort: server.ByPending, Limit: maxConnections})
	if err != nil {
		b.warn("list the clients: %v", err)
		return
	}
	pending := 0
	for _, c := range slices.Backward(list.Conns) {
		if pending += c.Pending; pending > maxPendingInAll || c.NumSubs > maxSubscriptions {
			b.warn("disconnected %s, which has %d unread bytes and %d subscriptions", c.IP, c.Pending, c.NumSubs)
			serverOf(b).DisconnectClientByID(c.Cid)
		}
	}
}

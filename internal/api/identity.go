package api

import (
	"net/http"
	"strings"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Party is whoever can call, pay or have a reputation: a kind, a slash and a permanent ID.
type Party string

// The kinds of parties, with their slash.
const (
	NodeParty    Party = "node/"
	ServiceParty Party = "service/"
	UserParty    Party = "user/"
	KeyParty     Party = "key/"
)

// The parties without an ID.
const (
	Anonymous Party = "anonymous"
	Mint      Party = "mint" // pays all grants
)

// TrustDomain turns a party into a SPIFFE-style ID.
const TrustDomain = "spiffe://erwik/"

// Of returns the party of this kind with an ID.
func (p Party) Of(id string) Party { return p + Party(id) }

// ID returns the party's ID if it is of a kind.
func (p Party) ID(kind Party) (string, bool) { return strings.CutPrefix(string(p), string(kind)) }

// Is reports whether the party is of a kind.
func (p Party) Is(kind Party) bool { return strings.HasPrefix(string(p), string(kind)) }

// URI returns the SPIFFE-style ID.
func (p Party) URI() string { return TrustDomain + string(p) }

// The headers by which the gateway tells a service who calls.
const (
	CallerHeader     = "Erwik-Caller"      // the URI of a party
	CallerNameHeader = "Erwik-Caller-Name" // a user's name, percent-encoded
)

// Caller is an authenticated party.
type Caller struct {
	Party Party
	Name  string // of a user
	Token string // the ID of the token that was shown, if any
	Cap   int64  // what that token may spend in all
}

// Identity is the response of GET identity.
type Identity struct {
	Node     string   `json:"node"`
	Caller   string   `json:"caller"`
	Services []string `json:"services"`
}

// KeyProof asks for a token by proving an Ed25519 key.
type KeyProof struct {
	Key       string `json:"key" jsonschema:"required"`  // hexadecimal
	Time      int64  `json:"time" jsonschema:"required"` // Unix seconds
	Spend     int64  `json:"spend,omitempty"`
	Signature string `json:"signature" jsonschema:"required"` // hexadecimal
}

// KeyToken is the response to a [KeyProof].
type KeyToken struct {
	ID      string    `json:"id"`
	Token   string    `json:"token"`
	Expires time.Time `json:"expires"`
}

// Call describes a call that enters the gateway.
type Call struct {
	Service string
	Inside  bool // the caller may use all services
	Price   int64
	Payee   Party
	Guest   string // the service whose guest calls, if any
	Sponsor Party  // who pays for that guest's call, if anybody
	Spend   int64  // the most that the guest may cost its sponsor in a day, if Capped is set
	Capped  bool
}

// Toll identifies, limits and charges the calls that enter a gateway.
type Toll interface {
	// Admit may change the request's headers. Unless it fails, the gateway calls settle once, with the status
	// of the response (502 if that is missing or broken, 0 if the client left) and the time until it began.
	Admit(r *http.Request, call Call) (settle func(status int, took time.Duration), err error)
	// Forwarded reports whether another node has responded to a call.
	Forwarded(to format.NodeID, ok bool)
}

// Reputation is one node's judgement of a party.
type Reputation struct {
	Name    string   `json:"name"`
	ID      string   `json:"id"`
	Score   int      `json:"score"` // 0 to 100
	Reasons []string `json:"reasons"`
	Tier    string   `json:"tier,omitempty"` // of a caller
	Rate    int      `json:"rate,omitempty"` // calls per second in that tier
}

package services

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// Instance describes a running program that answers for a service.
type Instance struct {
	Service string `json:"service"`
	ID      string `json:"id"`
	// Address is HOST:PORT with an IP address.
	Address string `json:"address"`
	Version string `json:"version,omitempty"`
	// Protocol is "h2c" for HTTP/2 without TLS, as gRPC needs it. The default is "http", which means HTTP/1.1.
	Protocol string `json:"protocol,omitempty"`
	// Doc is the name of a page, or a URL. Source is a URL, and Owner a person.
	Doc    string            `json:"doc,omitempty"`
	Source string            `json:"source,omitempty"`
	Owner  string            `json:"owner,omitempty"`
	Labels map[string]string `json:"labels,omitempty"`
	// Weight is the share of calls, from 1 to 100.
	Weight int `json:"weight"`
	// External: callers from outside may use it.
	External  bool       `json:"external,omitempty"`
	Endpoints []Endpoint `json:"endpoints,omitempty"`
	Check     Check      `json:"check"`
	// Price is in credits per call. They go to Account, which the node derives from Owner.
	Price   int64  `json:"price,omitempty"`
	Account string `json:"account,omitempty"`

	portGuessed bool // a page or another program has listed it without a port
}

// Endpoint describes one request that a service answers.
type Endpoint api.Endpoint

// Check says how to find out whether an instance works. Without HTTP and TTL, its port must accept a
// connection.
type Check struct {
	HTTP     string   `json:"http,omitempty"` // path of a GET request that must be answered with 2xx
	Interval Duration `json:"interval,omitempty"`
	Timeout  Duration `json:"timeout,omitempty"`
	// TTL: the instance must register again within this time.
	TTL Duration `json:"ttl,omitempty"`
}

// Duration is a time.Duration that is written as text, such as "5s".
type Duration time.Duration

// MarshalJSON implements json.Marshaler.
func (d Duration) MarshalJSON() ([]byte, error) { return json.Marshal(time.Duration(d).String()) }

// UnmarshalJSON implements json.Unmarshaler.
func (d *Duration) UnmarshalJSON(b []byte) error {
	var text string
	if err := json.Unmarshal(b, &text); err != nil {
		return fmt.Errorf(`want a time such as "5s": %w`, err)
	}
	t, err := time.ParseDuration(text)
	*d = Duration(t)
	return err
}

var (
	validService = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$`)
	validID      = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)
)

// Refusal is an invalid request, and what to do instead.
type Refusal struct {
	Status int // of HTTP
	Code   string
	Text   string
	Next   string
}

// Error returns the reason.
func (r *Refusal) Error() string { return r.Text }

// Problem returns the parts of an answer to a program.
func (r *Refusal) Problem() (status int, code, next string) { return r.Status, r.Code, r.Next }

func refuse(field, text, next string) error {
	return &Refusal{400, "bad_request", fmt.Sprintf("%q is refused: %s", field, text), next}
}

// parse reads the description that a client registers. An address without a host means the client's own.
func parse(service, id string, body []byte, client netip.Addr) (*Instance, error) {
	i := &Instance{}
	if err := json.Unmarshal(body, i); err != nil {
		return nil, refuse("body", err.Error(), "send the description as JSON")
	}
	i.Service, i.ID = service, id
	written := i.Address
	switch host, port, err := net.SplitHostPort(written); {
	case err != nil:
		return nil, refuse("address", err.Error(), "send HOST:PORT")
	case host == "":
		i.Address = net.JoinHostPort(client.String(), port)
	case host == "localhost":
		i.Address = net.JoinHostPort("127.0.0.1", port)
	}
	if u, err := url.Parse(i.Check.HTTP); err == nil && u.Scheme == "http" && (u.Host == written || u.Host == i.Address) {
		i.Check.HTTP = u.RequestURI()
	}
	if text, err := json.Marshal(i); err != nil || len(text) > maxDescription {
		return nil, refuse("endpoints", "the description is too long", fmt.Sprintf("use at most %d bytes; < > and & count as 6", maxDescription))
	}
	return i, i.normalize()
}

// normalize fills in the defaults, and refuses invalid values. Descriptions from other nodes need it, too.
func (i *Instance) normalize() error {
	i.Weight = cmp.Or(i.Weight, 1)
	address, err := netip.ParseAddrPort(i.Address)
	switch {
	case !validService.MatchString(i.Service):
		return refuse("service", "it is not a name for DNS", "use up to 63 of a-z, 0-9 and -")
	case !validID.MatchString(i.ID):
		return refuse("id", "it has other characters", "use up to 64 letters, digits, dots, dashes and underscores")
	case err != nil || address.Port() == 0:
		return refuse("address", "it is not an IP address with a port", "send one such as 10.0.0.5:9000, or only :9000")
	case !api.ValidProtocol(i.Protocol):
		return refuse("protocol", "it is unknown", "use http or h2c")
	case i.Price < 0 || i.Price > api.MaxCredits:
		return refuse("price", "it is out of range", fmt.Sprint("use 0 to ", int64(api.MaxCredits)))
	case i.Weight < 1 || i.Weight > maxWeight:
		return refuse("weight", "it is out of range", "use 1 to 100")
	}
	i.Address = netip.AddrPortFrom(address.Addr().Unmap(), address.Port()).String()
	return i.Check.normalize()
}

// host returns the IP address of the instance.
func (i *Instance) host() netip.Addr {
	address, _ := netip.ParseAddrPort(i.Address) // normalize has checked it
	return address.Addr()
}

func (c *Check) normalize() error {
	if c.HTTP != "" && !strings.HasPrefix(c.HTTP, "/") {
		return refuse("check.http", "it is not a path", "use a path such as /health; the check uses the address of the instance")
	}
	if c.Interval == 0 {
		c.Interval = Duration(defaultCheck)
	}
	if c.Timeout == 0 {
		c.Timeout = Duration(defaultCheck)
	}
	for name, d := range map[string]Duration{"interval": c.Interval, "timeout": c.Timeout} {
		if time.Duration(d) < minInterval || time.Duration(d) > maxInterval {
			return refuse("check."+name, "it is out of range", fmt.Sprintf("use %s to %s", minInterval, maxInterval))
		}
	}
	if c.TTL != 0 && (time.Duration(c.TTL) < minTTL || time.Duration(c.TTL) > maxInterval) {
		return refuse("check.ttl", "it is out of range", fmt.Sprintf("use %s to %s", minTTL, maxInterval))
	}
	return nil
}

// State says whether an instance gets calls.
type State string

// The states of an instance.
const (
	Unknown     State = "unknown" // no check was made yet
	Passing     State = "passing"
	Failing     State = "failing"
	Quarantined State = "quarantined" // it works, but is overloaded, or its calls failed
	Gone        State = "gone"        // its node can't be reached
)

// Status is an instance with its state.
type Status struct {
	Instance
	Node    string     `json:"node"` // name of the node that owns it
	State   State      `json:"state"`
	Reason  string     `json:"reason,omitempty"`
	Since   time.Time  `json:"since"`
	Checked *time.Time `json:"checked"` // when the last result was published
	RTT     float64    `json:"rtt_ms"`

	owner     storage.NodeID
	key       string
	version   uint64           // of its description; 0 if it is listed
	confirmed bool             // a node other than the owner finds that it works
	doubted   time.Time        // since when it passes without a result that says so
	outcomes  *outcomes        // of the calls from this node
	listed    bool             // it did not register
	deployed  bool             // a runtime hosts and checks it
	outside   string           // Address for other machines, if it is known
	checker   storage.NodeID   // whose result counts
	checkers  []storage.NodeID // all with a result
	results   []*result        // that it was judged by

	unlessFull bool // this copy is an offer among the tries of one call; see withOverflow
}

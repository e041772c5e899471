package api

import (
	"encoding/json"
	"time"
)

// Service is an item of GET services.
type Service struct {
	Service   string   `json:"service"`
	Instances int      `json:"instances"`
	Healthy   int      `json:"healthy"`
	Nodes     []string `json:"nodes"`
	Doc       string   `json:"doc,omitempty"`
	External  bool     `json:"external,omitempty"`
	// Calls is how often this node was asked for the service since its start.
	Calls uint64 `json:"calls"`
}

// ServiceList is the response of GET services.
type ServiceList struct {
	Items   []Service         `json:"items"`
	Index   uint64            `json:"index"`
	Ignored map[string]string `json:"ignored,omitempty"` // by address: why a gossip entry is no instance
}

// Instance is the body and response of PUT services/{service}/{id}.
type Instance struct {
	Service string `json:"service"`
	ID      string `json:"id"`
	// Address is HOST:PORT with an IP address.
	Address string `json:"address" jsonschema:"required"`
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
}

// The protocols of instances.
const (
	HTTP1 = "http"
	H2C   = "h2c"
)

// ValidProtocol reports whether a name is that of a protocol, or empty.
func ValidProtocol(name string) bool { return name == "" || name == HTTP1 || name == H2C }

// Endpoint describes a request that a service accepts.
type Endpoint struct {
	Method   string          `json:"method"`
	Path     string          `json:"path"`
	Summary  string          `json:"summary,omitempty"`
	Request  json.RawMessage `json:"request,omitempty"`  // JSON Schema
	Response json.RawMessage `json:"response,omitempty"` // JSON Schema
	Example  json.RawMessage `json:"example,omitempty"`  // a body that can be sent
}

// Check is a health check; by default, a TCP connect. Times are written like "5s".
type Check struct {
	HTTP     string `json:"http,omitempty"` // path of a GET request that must be answered with 2xx
	Interval string `json:"interval,omitempty"`
	Timeout  string `json:"timeout,omitempty"`
	// TTL: the instance must register again within this time.
	TTL string `json:"ttl,omitempty"`
}

// InstanceStatus is an instance and its health.
type InstanceStatus struct {
	Instance
	Node    string     `json:"node"` // name of the node that owns it
	State   string     `json:"state"`
	Reason  string     `json:"reason,omitempty"`
	Since   time.Time  `json:"since"`
	Checked *time.Time `json:"checked" jsonschema:"nullable"` // when the last result was published
	RTT     float64    `json:"rtt_ms"`
	// Deployed: a runtime hosts it, and its address applies the gateway's access rules.
	Deployed bool `json:"deployed,omitempty"`
}

// InstanceList is the response of GET services/{service}.
type InstanceList struct {
	Items []InstanceStatus `json:"items"`
	Index uint64           `json:"index"` // for the next long poll
}

// Round is the response of GET round/{service}.
type Round struct {
	Service   string      `json:"service"`
	Instances []RoundItem `json:"instances"`
}

// RoundItem is an instance in a [Round].
type RoundItem struct {
	ID      string     `json:"id"`
	Node    string     `json:"node"`
	Address string     `json:"address"`
	Weight  int        `json:"weight"`
	State   string     `json:"state,omitempty"`
	RTT     *float64   `json:"rtt_ms,omitempty"`
	Checked *time.Time `json:"checked,omitempty"`
}

// RoundRequest is the body of POST and DELETE round/{service}.
type RoundRequest struct {
	Address string `json:"address"`
	Weight  int    `json:"weight"`
	Check   string `json:"check"`
	Author  string `json:"author"`
}

// Registrant is whoever registers or removes an instance.
type Registrant struct {
	User  string // an ID; empty without a login
	Admin bool
}

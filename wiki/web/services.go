package web

import (
	"html/template"
)

// ServicesList is the list of all services.
type ServicesList struct {
	*Chrome
	State    // a sentence about all, or empty without services
	Detail   string
	Services []Service
	More     int    // services that are not listed
	Host     string // port of this node with a colon, for an example
}

// Service is a service with its instances.
type Service struct {
	Name, URL   string
	CallURL     string // of the gateway
	Doc, DocURL string // a page or an address
	Source      string // an address, or empty
	Owner       string
	Working     int
	Failing     bool // an instance does not answer
	Rows        []ServiceRow
	Deployment  template.HTML // takes the place of Rows if the mesh runs the service
}

// ServiceRow is an instance of a service.
type ServiceRow struct {
	State
	Node, ID, Address, Version string
	Reason                     string // why it gets no calls
	Time                       string // how fast it answers
}

// ServicePage is the page of one service.
type ServicePage struct {
	*Chrome
	Service
	Endpoints []Endpoint
	Host      string // see ServicesList
}

// Endpoint is a request that a service answers.
type Endpoint struct {
	Method, Path, Summary      string
	Request, Response, Example string // JSON, or empty
	URL                        string // of the gateway; empty if the request must not be tried
	Get                        bool   // a link is enough to try it
}

// ServiceTable is a table within a page, made from a block "services".
type ServiceTable struct {
	*Chrome
	Rows    []NamedRow
	Several bool // services
	Checked *Time
	Wrong   []Mistake
}

// NamedRow is a row of a table with several services.
type NamedRow struct {
	Service, URL string
	ServiceRow
}

// Mistake is a line that has no meaning.
type Mistake struct{ Line, Why string }

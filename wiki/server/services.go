package server

import (
	"bytes"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/mdblock"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Services is the registry of services. Its lists become JSON.
type Services interface {
	// List returns all services, and the index of the state.
	List() (items any, index uint64)
	Count() int
	// Instances returns the instances of all services as a client reaches them.
	Instances(client string) any
	// Describe returns the instances of a service as a client reaches them. If wait is not 0, it first waits for a
	// change after an index.
	Describe(ctx context.Context, client, service string, healthy bool, after uint64, wait time.Duration) (items any, index uint64)
	// Round returns the working instances. With rotate, the next answer begins with another one.
	Round(client, service string, all, rotate bool) any
	Register(client, service, id string, body []byte) (any, error)
	Deregister(service, id string) error
	// SetList replaces the instances that a page lists, one a line.
	SetList(page, lines string)
	// ServiceOfLine returns what a line of a list is about.
	ServiceOfLine(line string) (service, address string, err error)
	// Listed, Announce, AnnounceAll and SendList are the gossip interface for programs outside the mesh.
	Listed(client string) any
	Announce(body []byte) error
	AnnounceAll(body []byte) (refused map[string]string, err error)
	SendList(ctx context.Context) []string
	// Named returns the service that a host name means.
	Named(host string) (service string, ok bool)
	// Call passes a request to an instance. path is the address below /-/call/{service}, or empty if the service has
	// a host name of its own.
	Call(w http.ResponseWriter, r *http.Request, service, path string)
}

// ServiceLists returns where the blocks "services" of a text are, without their fences, in the order of the text. A
// block within another one is an example. Nested blocks are left out, because the marks of their quotation or list
// would be within the ranges.
func ServiceLists(text string) (lists [][2]int) {
	for _, list := range markdown.ServiceLists(text) {
		if !list.Nested {
			lists = append(lists, [2]int{list.Body.Start, list.Body.End})
		}
	}
	slices.SortFunc(lists, func(a, b [2]int) int { return a[0] - b[0] })
	return lists
}

// MaxShownServices bounds the services that the lists of one page show, because each can have many instances.
const MaxShownServices = 50

// ShownService returns the service that a line of a list shows. A name alone shows the registered instances.
func (s *Server) ShownService(line string) (string, error) {
	if words := strings.Fields(line); len(words) == 1 {
		return words[0], nil
	}
	service, _, err := s.Services.ServiceOfLine(line)
	return service, err
}

// enter notes what a page gives to the registry of services, and to other wikis.
func (s *Server) enter(p *page.Page) {
	if s.Services != nil {
		var lists []mdblock.Code
		if p.Live && bytes.Contains(p.Text, []byte("services")) {
			lists = markdown.ServiceLists(string(p.Text))
		}
		s.setServiceLists(string(p.Name), lists)
	}
	s.federateChange(p)
}

// CheckOrigin refuses changes that pages of other sites ask for.
func (s *Server) CheckOrigin(r *http.Request) error { return s.front.checkOrigin(r) }

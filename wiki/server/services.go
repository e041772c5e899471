package server

import (
	"bytes"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/mdblock"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Services is the registry of services, as far as pages show it or feed it. client is the IP address from which the
// returned addresses must be reachable.
type Services interface {
	// List returns all services, and the index of the state.
	List() (items []api.Service, index uint64)
	Count() int
	// Describe returns the instances of a service. If wait is not 0, it first waits for a change after an index.
	Describe(ctx context.Context, client, service string, healthy bool, after uint64, wait time.Duration) api.InstanceList
	// Round returns the working instances. With rotate, the next answer begins with another one.
	Round(client, service string, all, rotate bool) api.Round
	// Panel returns HTML about the deployment of a service, as reader may see it. Its body is empty if erwik does not
	// run the service itself.
	Panel(ctx context.Context, reader authz.Principal, service string, details bool) (api.Panel, error)
	// SetList replaces the instances that a page lists, one a line.
	SetList(page, lines string)
	// ServiceOfLine returns what a line of a list is about.
	ServiceOfLine(line string) (service, address string, err error)
	// MayCall reports whether this node would call a listed address.
	MayCall(address string) bool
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
func (v *View) ShownService(line string) (string, error) {
	if words := strings.Fields(line); len(words) == 1 {
		return words[0], nil
	}
	service, _, err := v.Services.ServiceOfLine(line)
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

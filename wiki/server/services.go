package server

import (
	"bytes"
	"context"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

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

// fence matches the first and the last line of a block of code (CommonMark 0.31, 4.5).
var fence = regexp.MustCompile("^ {0,3}(`{3,}|~{3,})[ \\t]*([^`\\s]*)[^`]*$")

// ServiceLists returns where the blocks "services" of a text are, without their fences. A block within another
// one is an example.
func ServiceLists(text string) (lists [][2]int) { return codeBlocks(text, "services") }

func codeBlocks(text string, languages ...string) (lists [][2]int) {
	open, begin, at := "", -1, 0 // begin is -1 in a block of another language
	for line := range strings.Lines(text) {
		found := fence.FindStringSubmatch(line)
		switch {
		case found == nil:
		case open == "":
			if open, begin = found[1], -1; slices.Contains(languages, found[2]) {
				begin = at + len(line)
			}
		case strings.HasPrefix(found[1], open) && found[2] == "":
			if begin >= 0 {
				lists = append(lists, [2]int{begin, at})
			}
			open = ""
		}
		at += len(line)
	}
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
		lines := ""
		if p.Live && bytes.Contains(p.Text, []byte("services")) {
			text := string(p.Text)
			for _, at := range ServiceLists(text) {
				lines += text[at[0]:at[1]]
			}
		}
		s.setServiceList(string(p.Name), lines)
	}
	s.federateChange(p)
}

// CheckOrigin refuses changes that pages of other sites ask for.
func (s *Server) CheckOrigin(r *http.Request) error { return s.front.checkOrigin(r) }

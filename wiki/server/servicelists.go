package server

import (
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/internal/lib/mdblock"
	"github.com/erwik/erwik/wiki/markdown"
)

// serviceLists holds the blocks "services" of all pages. The registry is visible to all who may read the
// top of the wiki, so it gets only the lists of pages that these may read.
type serviceLists struct {
	mu     sync.Mutex
	byPage map[string]string
}

// nestedLists precedes the name of a page in the key for its lists within quotations, boxes and list items. Of two lines
// about one address, the registry takes the one whose key sorts first. This byte sorts behind all names, so a quoted
// example on one page cannot change the check or the weight that another page gives an instance.
const nestedLists = "\xff"

// setServiceLists makes lists, which may be empty, the lists of the page name.
func (s *Server) setServiceLists(name string, lists []mdblock.Code) {
	firstNested := slices.IndexFunc(lists, func(list mdblock.Code) bool { return list.Nested })
	if firstNested < 0 {
		firstNested = len(lists)
	}
	s.lists.mu.Lock()
	defer s.lists.mu.Unlock()
	s.setServiceList(name, markdown.CodeBlockText(lists[:firstNested]...))
	if firstNested < len(lists) || s.lists.byPage[nestedLists+name] != "" {
		s.setServiceList(nestedLists+name, markdown.CodeBlockText(lists[firstNested:]...))
	}
}

// setServiceList needs s.lists.mu.
func (s *Server) setServiceList(name, lines string) {
	if s.lists.byPage[name] = lines; lines == "" {
		delete(s.lists.byPage, name)
	}
	s.publishServiceList(name, lines)
}

func (s *Server) publishServiceList(name, lines string) {
	if audience := s.Audience(strings.TrimPrefix(name, nestedLists)); audience != "" && audience != s.Audience("") {
		lines = ""
	}
	s.Services.SetList(name, lines)
}

// followRules publishes all lists again whenever rights change, until Close.
func (s *Server) followRules() {
	for {
		changed := s.RightsChanged()
		s.lists.mu.Lock()
		for name, lines := range s.lists.byPage {
			s.publishServiceList(name, lines)
		}
		s.lists.mu.Unlock()
		select {
		case <-changed:
		case <-s.running.Done():
			return
		}
	}
}

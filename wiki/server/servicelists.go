package server

import "sync"

// serviceLists holds the blocks "services" of all pages. The registry is visible to all who may read the
// top of the wiki, so it gets only the lists of pages that these may read.
type serviceLists struct {
	mu     sync.Mutex
	byPage map[string]string
}

func (s *Server) setServiceList(name, lines string) {
	s.lists.mu.Lock()
	defer s.lists.mu.Unlock()
	if s.lists.byPage[name] = lines; lines == "" {
		delete(s.lists.byPage, name)
	}
	s.publishServiceList(name, lines)
}

func (s *Server) publishServiceList(name, lines string) {
	if audience := s.Audience(name); audience != "" && audience != s.Audience("") {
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

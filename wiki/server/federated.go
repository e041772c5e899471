package server

import (
	"sync"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/starter"
)

// federation is the state of [Server.Federated]. Few wikis use that index, so it gets the names of the pages at its first
// use. Only a sitemap needs texts, and only those of the pages that its reader may see.
type federation struct {
	filling  sync.Mutex // guards isFilled, and is held meanwhile
	isFilled bool

	mu     sync.Mutex // guards isUsed. It is held from the read of a page to its entry, so no older state comes last.
	isUsed bool
}

// fillFederated enters the names of all pages, once. After an error, the next call tries again.
func (s *Server) fillFederated() {
	s.federation.filling.Lock()
	defer s.federation.filling.Unlock()
	if s.federation.isFilled {
		return
	}
	err := s.federateAll()
	if err != nil && s.running.Err() == nil {
		s.Log.Error("list pages for Federated Wiki", "err", err)
	}
	s.federation.isFilled = err == nil
}

// federateAll enters the built-in pages, and the names of the others.
func (s *Server) federateAll() error {
	for _, name := range starter.Names() {
		if err := s.federateName(name); err != nil {
			return err
		}
	}
	for after := ""; ; {
		next, err := s.federateNames(after)
		if err != nil || next == "" {
			return err
		}
		after = next
	}
}

func (s *Server) federateNames(after string) (next string, err error) {
	s.federation.mu.Lock()
	defer s.federation.mu.Unlock()
	list, next, err := s.Pages.Pages("", after, page.MaxList)
	for _, p := range list {
		s.Federated.AddName(string(p.Name))
	}
	return next, err
}

// federateName enters the present state of a page. From the first call on, changes are entered, too.
func (s *Server) federateName(name page.Name) error {
	s.federation.mu.Lock()
	defer s.federation.mu.Unlock()
	s.federation.isUsed = true
	p, err := s.Pages.Page(s.running, name)
	if err == nil {
		s.federate(p)
	}
	return err
}

// federateChange enters a page that has changed, if the index is in use.
func (s *Server) federateChange(p *page.Page) {
	s.federation.mu.Lock()
	defer s.federation.mu.Unlock()
	if s.federation.isUsed {
		s.federate(p)
	}
}

func (s *Server) federate(p *page.Page) {
	if !p.Live {
		s.Federated.Remove(string(p.Name))
		return
	}
	date := int64(0)
	if p.Latest != nil {
		date = p.Latest.Author.When().UnixMilli()
	}
	s.Federated.Set(string(p.Name), string(p.Text[:min(len(p.Text), 4<<10)]), date)
}

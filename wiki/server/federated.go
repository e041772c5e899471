package server

import (
	"sync"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/starter"
)

// federation is the state of [Server.Federated]. Few wikis use that index, so it is filled at its first use. An address
// needs only the names of the pages, and only the sitemap their texts.
type federation struct {
	names, texts filling

	mu     sync.Mutex // guards isUsed. It is held from the read of a page to its entry, so no older state comes last.
	isUsed bool
}

// filling is work that has to succeed once.
type filling struct {
	mu     sync.Mutex // guards isDone, and is held meanwhile
	isDone bool
}

func (s *Server) fillFederatedNames() { s.fillFederated(&s.federation.names, s.federateNames) }
func (s *Server) fillFederatedTexts() { s.fillFederated(&s.federation.texts, s.federateTexts) }

// fillFederated enters all pages, once. After an error, the next call tries again.
func (s *Server) fillFederated(f *filling, enter func(after string) (next string, err error)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.isDone {
		return
	}
	err := s.federateAll(enter)
	if err != nil && s.running.Err() == nil {
		s.Log.Error("list pages for Federated Wiki", "err", err)
	}
	f.isDone = err == nil
}

// federateAll enters the built-in pages, and calls enter for each part of the list of the others.
func (s *Server) federateAll(enter func(after string) (next string, err error)) error {
	for _, name := range starter.Names() {
		if err := s.federateName(name); err != nil {
			return err
		}
	}
	for after := ""; ; {
		next, err := enter(after)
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

func (s *Server) federateTexts(after string) (next string, err error) {
	list, next, err := s.Pages.Pages("", after, page.MaxList)
	if err != nil {
		return "", err
	}
	for _, p := range list {
		if err := s.federateName(p.Name); err != nil {
			return "", err
		}
	}
	return next, nil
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

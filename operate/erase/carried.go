package erase

import (
	"errors"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/storage"
)

// Reports do not travel by stick. So a stick says which nodes are done, and its reader repeats that in its own report.

// Completion returns the nodes that are known to have carried out all erasures.
func (s *Service) Completion() (c api.ErasureCompletion) {
	all := s.cfg.Ledger.All()
	if len(all) == 0 {
		return c
	}
	c = api.ErasureCompletion{Known: fingerprint(recordsOf(all...)), Nodes: s.othersDone(all)}
	if !slices.ContainsFunc(all, func(e *ledger.Erasure) bool { return s.stateHere(e) != api.ErasureDone }) {
		c.Nodes = append(c.Nodes, s.cfg.Store.Node())
	}
	return c
}

func (s *Service) othersDone(all []*ledger.Erasure) []storage.NodeID {
	return slices.DeleteFunc(s.others(), func(node storage.NodeID) bool {
		return slices.ContainsFunc(all, func(e *ledger.Erasure) bool { return !s.hasDone(node, e) })
	})
}

// carriedOf leaves out the nodes that report for themselves.
func (s *Service) carriedOf(nodes []storage.NodeID) []storage.NodeID {
	return slices.DeleteFunc(slices.Clone(nodes), func(node storage.NodeID) bool { return !s.cfg.Mesh.IsCarried(node) })
}

// NoteCompletion takes what another member says, if that is about the same erasures.
func (s *Service) NoteCompletion(c api.ErasureCompletion) (err error) {
	records := recordsOf(s.cfg.Ledger.All()...)
	if c.Known != fingerprint(records) {
		return nil
	}
	for _, node := range s.carriedOf(c.Nodes) {
		err = errors.Join(err, s.noteDone(node, records))
	}
	return err
}

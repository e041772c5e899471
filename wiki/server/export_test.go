package server

import (
	"context"
	"sync/atomic"

	"github.com/erwik/erwik/wiki/page"
)

// The limits of memory, for tests that fill them.
const (
	MaxBodyMemory   = maxBodyMemory
	MaxAnswerMemory = maxAnswerMemory
)

// BodyBytes and AnswerBytes count the memory of requests.
func (s *Server) BodyBytes() *atomic.Int64   { return &s.bodyBytes }
func (s *Server) AnswerBytes() *atomic.Int64 { return &s.answerBytes }

// Rest pauses as a follower does after much work.
func (s *Server) Rest(ctx context.Context) {
	r := s.newFollowerRest(ctx)
	r.worked = maxRest
	r.rest()
}

// MayBeLinked reports whether the save of a new page would wait for the catalog.
func (s *Server) MayBeLinked(ctx context.Context, name string) (bool, error) {
	return s.mayBeLinked(ctx, page.Creation{Texts: map[string][]byte{name: []byte("new")}})
}

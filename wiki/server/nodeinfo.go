package server

import "github.com/erwik/erwik/internal/api"

// Four facts about the node were released as fields of Config and Server before there was NodeInfo. This file keeps
// those fields working. A new fact needs no line here.

// setNodeInfo fills s.NodeInfo from cfg.NodeInfo. Where cfg.NodeInfo lacks a released fact, the fact's own field of
// cfg counts.
func (s *Server) setNodeInfo(cfg *Config) {
	info := cfg.NodeInfo
	if info.Ready == nil {
		info.Ready = cfg.Ready
	}
	if info.Copying == nil {
		info.Copying = cfg.Copying
	}
	if info.Backlog == nil {
		info.Backlog = cfg.Backlog
	}
	if info.PublicURLs == nil {
		info.PublicURLs = cfg.PublicURLs
	}
	info = info.WithDefaults()

	s.Ready = info.Ready
	s.Copying = info.Copying
	s.Backlog = info.Backlog
	s.PublicURLs = info.PublicURLs

	// A program may replace a released field after New, so NodeInfo reads the field at each call.
	info.Ready = func() (bool, string) { return s.Ready() }
	info.Copying = func() *api.Copy { return s.Copying() }
	info.Backlog = func() *api.Backlog { return s.Backlog() }
	info.PublicURLs = func() map[string][]string { return s.PublicURLs() }
	s.NodeInfo = info
}

// shareNodeInfo gives view, which [Server.For] is making from s, the same facts about the node as s has.
func (s *Server) shareNodeInfo(view *Server) {
	view.NodeInfo = s.NodeInfo
	view.Ready = s.Ready
	view.Copying = s.Copying
	view.Backlog = s.Backlog
	view.PublicURLs = s.PublicURLs
}

package policy

import (
	"bytes"
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
)

const (
	maxScript = 32 << 10
	minPrefix = 7 // digits of an abbreviated revision
)

// Routes returns the API. candidatesOf describes a service and its possible hosts.
func (p *Policy) Routes(candidatesOf func(service string) (api.Candidates, error)) []route.Route {
	explain := func(c route.Call) (api.Explanation, error) {
		c.NoStore()
		candidates, err := candidatesOf(c.Var("service"))
		if err != nil {
			return api.Explanation{}, err
		}
		return p.explain(candidates), nil
	}
	return []route.Route{{
		Method: http.MethodGet, Path: route.V1 + "policy", Summary: "Returns the policy, open proposals and alarms.",
		Permission: authz.Read, Handler: route.Returns(p.show),
	}, {
		Method: http.MethodPost, Path: route.V1 + "policy/proposals", Summary: "Proposes a page as the next policy.",
		Permission: authz.Admin, Handler: route.JSON(p.propose),
	}, {
		Method: http.MethodPost, Path: route.V1 + "policy/approvals", Summary: "Approves a proposal in the name of this node.",
		Permission: authz.Operate, Handler: route.JSON(p.approve),
	}, {
		Method: http.MethodGet, Path: route.V1 + "policy/explain/{service}", Summary: "Replays the ranking of a service's hosts.",
		Permission: authz.Read, Limit: route.Costly, Handler: route.Returns(explain),
	}}
}

func (p *Policy) show(c route.Call) (api.Policy, error) {
	c.NoStore()
	s := p.state.Load()
	describe := func(b *ballot) api.Proposal { return p.describe(c, s, b.id) }
	shown := api.Policy{
		Proposals: api.Map(s.ballots.successors(s.current().id), describe),
		Alarms:    s.engine.alarms(c.Principal().CanRead(s.engine.Page)),
	}
	if len(s.chain) > 0 {
		shown.Current = new(describe(s.current()))
	}
	return shown, nil
}

func (p *Policy) describe(c route.Call, s *state, id string) api.Proposal {
	b := cmp.Or(s.ballots[id], &ballot{}) // a ban may just have revoked it
	voters, needed := s.ballots.voters(b)
	shown := api.Proposal{
		ID: id, Revision: b.Revision, Predecessor: b.Predecessor, Electorate: p.names(b.Electorate),
		Approvals: p.names(b.approvers(voters)), Needed: needed, Adopted: slices.Contains(s.chain, b),
	}
	if c.Principal().CanRead(b.Page) {
		shown.Page = b.Page
	}
	return shown
}

func (p *Policy) names(nodes []storage.NodeID) []string {
	names := api.Map(nodes, func(id storage.NodeID) string { return cmp.Or(p.cfg.NameOf(id), id.Short()) })
	slices.Sort(names)
	return names
}

func sorted(nodes []storage.NodeID) []storage.NodeID {
	slices.SortFunc(nodes, func(a, b storage.NodeID) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(nodes)
}

func (p *Policy) findMembers(names []string) (nodes []storage.NodeID, err error) {
	members := p.cfg.Members()
	for _, name := range names {
		at := slices.IndexFunc(members, func(id storage.NodeID) bool { return id.String() == name || p.cfg.NameOf(id) == name })
		if at < 0 {
			return nil, api.BadRequest("electorate", "%.70q is none of %s", name, strings.Join(p.names(members), ", "))
		}
		nodes = append(nodes, members[at])
	}
	return sorted(nodes), nil
}

func (p *Policy) propose(c route.Call, r api.ProposalRequest) (shown api.Proposal, err error) {
	current := p.state.Load().current()
	next := proposal{Page: r.Page, Predecessor: current.id, Electorate: current.Electorate}
	if current.id == "" {
		next.Founders = sorted(p.cfg.Members())
		next.Electorate = next.Founders
	}
	if len(r.Electorate) > 0 {
		if next.Electorate, err = p.findMembers(r.Electorate); err != nil {
			return shown, err
		}
	}
	if next.Script, next.Revision, err = p.cfg.Script(c.Context(), r.Page, r.Revision); err != nil {
		return shown, api.BadRequest("page", "%v", err)
	}
	if len(next.Script) > maxScript {
		return shown, api.BadRequest("page", "its script is longer than %d KiB", maxScript>>10)
	}
	if _, err := p.cfg.Evaluate(next.Script, "", nil); err != nil {
		return shown, api.BadRequest("page", "%v", err)
	}
	if err := p.write(c.Context(), ballot{proposal: next}); err != nil {
		return shown, err
	}
	return p.describe(c, p.state.Load(), next.hash()), nil
}

// find returns the open proposal, or else the current policy, whose revision or ID has a prefix.
func (s *state) find(prefix string) (*ballot, error) {
	differs := func(b *ballot) bool {
		return !strings.HasPrefix(b.id, prefix) && !strings.HasPrefix(b.Revision, prefix)
	}
	switch found := slices.DeleteFunc(s.ballots.successors(s.current().id), differs); {
	case len(prefix) < minPrefix:
		return nil, api.BadRequest("revision", "want at least %d digits", minPrefix)
	case len(found) > 1:
		return nil, api.BadRequest("revision", "%d proposals match; use an ID from erwik policy show", len(found))
	case len(found) == 1:
		return found[0], nil
	case !differs(s.current()):
		return s.current(), nil
	}
	return nil, api.Refuse(http.StatusNotFound, "no_proposal", "see: erwik policy show",
		"this node knows no such open proposal")
}

func (p *Policy) approve(c route.Call, r api.ApprovalRequest) (shown api.Proposal, err error) {
	if err := p.Refresh(); err != nil {
		return shown, err
	}
	s := p.state.Load()
	b, err := s.find(r.Revision)
	if err != nil {
		return shown, err
	}
	if voters, _ := s.ballots.voters(b); b.Predecessor != "" && !slices.Contains(voters, p.cfg.Store.Node()) {
		return shown, api.BadRequest("node", "it is not in the electorate, which is %s", strings.Join(p.names(voters), ", "))
	}
	switch script, _, err := p.cfg.Script(c.Context(), b.Page, b.Revision); { // the operator has read the page, not the record
	case err != nil:
		return shown, api.BadRequest("revision", "%v", err)
	case script != b.Script:
		return shown, api.BadRequest("revision", "the proposal's script is not that of the page")
	}
	if err := p.sign(c.Context(), *b); err != nil {
		return shown, err
	}
	return p.describe(c, p.state.Load(), b.id), nil
}

func (p *Policy) explain(candidates api.Candidates) api.Explanation {
	order, d := p.rank(candidates)
	e := api.Explanation{Ranking: api.Map(order, func(i int) string { return candidates.Hosts[i].Name })}
	if d == nil {
		e.Decision = api.Decision{
			Time: time.Now().UTC(), Revision: "built-in", Function: "rank",
			Arguments: encode([]any{candidates.Service, candidates.Hosts}), Result: encode(candidates.Hosts),
		}
	} else {
		e.Decision, e.Replayed = d.Decision, d.replay()
	}
	return e
}

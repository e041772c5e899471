package logins

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/journal"
	"github.com/erwik/erwik/access/ticket"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// A login is only a signed cookie. So that people can see and end theirs, each node notes those that it has signed.

// NoteLogin lists a complete login that a client is about to get.
func (svc *Service) NoteLogin(session Session, client Client) error {
	s, err := svc.dir.Current()
	if err != nil {
		return err
	}
	t := session.ticket
	stated, err := json.Marshal(t)
	if err != nil {
		return err
	}
	how := i18n.Phrase("a password")
	switch {
	case t.Method == byProvider:
		how = i18n.Phrase("single sign-on")
	case s.Factor(t.User).Enrolled():
		how = i18n.Phrase("a password and a second factor")
	}
	name := s.UserName(t.User)
	svc.cfg.Logger.Info("login", "user", name, "client", client.Address, "with", how.String())
	action := i18n.Format("logged in with %s", how)
	svc.cfg.Journals.Own.Add(journal.Entry{
		Kind: journal.Login, Time: svc.cfg.Clock().UTC(), User: t.User, Name: name, Client: client.Address,
		Agent: shownAgent(client.Agent), Text: action.String(), Action: action.Stored(), Ticket: stated,
	})
	return nil
}

// shownAgent keeps the beginning of a User-Agent, without anything that a terminal would obey.
func shownAgent(agent string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' {
			return '?'
		}
		return r
	}, fmt.Sprintf("%.*s", maxAgent, agent))
}

// List asks all nodes for the valid logins of a user, and marks that of the request. It includes those that the idle
// timeout has ended, because only the browser stores their last use.
func (svc *Service) List(r *http.Request, name string) (api.Logins, error) {
	user, err := svc.findUser(name)
	if err != nil {
		return api.Logins{}, err
	}
	report := svc.cfg.Journals.LoginsOf(r.Context(), user)
	s, err := svc.dir.Current()
	if err != nil {
		return api.Logins{}, err
	}
	own := svc.session(s, r)
	logins := api.Logins{Items: []api.Login{}, Unreached: report.Unreached}
	for _, found := range report.Entries {
		var t ticket.Ticket
		if err := json.Unmarshal(found.Ticket, &t); err != nil {
			return logins, fmt.Errorf("read a login of %s: %w", found.Node, err)
		}
		if t.User != user || !honorsLogin(s, t, svc.cfg.Clock()) {
			continue
		}
		logins.Items = append(logins.Items, api.Login{
			ID: t.Session, Created: found.Time, Expires: endOf(s, t).UTC(), Method: t.Method, Node: found.Node,
			Client: found.Client, Agent: found.Agent, Current: t.Session == own.Session,
		})
	}
	return logins, nil
}

func (svc *Service) findUser(name string) (string, error) {
	return directory.Read(svc.dir, func(s *directory.State) (string, error) { return s.FindUser(name) })
}

// EndListedLogins ends some of the [Service.List] of a user, or none if one is not listed.
func (svc *Service) EndListedLogins(r *http.Request, by authz.Identity, name string, ids ...string) error {
	if len(ids) == 0 {
		return api.BadRequest("login", "choose at least one")
	}
	listed, err := svc.List(r, name)
	if err != nil {
		return err
	}
	for _, id := range ids { // a removal under any other ID could end a user or a group
		if !slices.ContainsFunc(listed.Items, func(l api.Login) bool { return l.ID == id }) {
			return api.Refuse(http.StatusNotFound, "not_found", "list them again, or end all of them",
				"no node that responds lists the login %.16q of %s", id, name)
		}
	}
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		if err := svc.dir.Revoke(r.Context(), id, audit.Note(by, "ended the login %s of %s", id, name)); err != nil {
			return err
		}
	}
	return nil
}

// Event is a login, or an attempt that failed. Message is its action, for translation.
type Event struct {
	api.LoginEvent
	Message i18n.Message
}

// Events is what [api.LoginAudit] tells.
type Events struct {
	Items     []Event
	Unreached []string
}

// LatestEvents asks all nodes for their latest logins and failed logins.
func (svc *Service) LatestEvents(ctx context.Context) Events {
	report := svc.cfg.Journals.Latest(ctx)
	events := Events{Unreached: report.Unreached}
	for _, e := range report.Entries {
		event := api.LoginEvent{
			Time: e.Time, User: cmp.Or(e.Name, "(unknown name)"), Node: e.Node, Client: e.Client, Action: e.Text,
			Failed: e.Kind == journal.Failure,
		}
		events.Items = append(events.Items, Event{event, e.Message()})
	}
	return events
}

// LoginAudit is [Service.LatestEvents] for the API.
func (svc *Service) LoginAudit(ctx context.Context) api.LoginAudit {
	events := svc.LatestEvents(ctx)
	audit := api.LoginAudit{Items: []api.LoginEvent{}, Unreached: events.Unreached}
	for _, e := range events.Items {
		audit.Items = append(audit.Items, e.LoginEvent)
	}
	return audit
}

package directory

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// maxUserRenewals is how many passwords, or second factors, get a line each. More share one.
const maxUserRenewals = 20

// Renewals lists the tokens and admins that banned nodes have made, and the passwords and second factors that they hold.
func (d *Directory) Renewals(e storage.BanExposure) (all []api.Renewal, err error) {
	s, err := d.Current()
	if err != nil {
		return nil, err
	}
	for _, list := range []func(*State, storage.BanExposure) ([]api.Renewal, error){d.exposedTokens, d.exposedAdmins, d.exposedPasswords, d.exposedFactors} {
		some, err := list(s, e)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}

func (d *Directory) exposedTokens(s *State, e storage.BanExposure) (all []api.Renewal, err error) {
	for _, id := range slices.Sorted(maps.Keys(s.tokens)) {
		token := s.tokens[id]
		if token.Expired(d.cfg.Clock()) {
			continue
		}
		isTheirs, err := record.WrittenBy(d.cfg.Store, tokenType, id, e.Nodes)
		if err != nil {
			return nil, err
		}
		if !isTheirs {
			continue
		}
		user, label := s.UserName(token.User), ""
		if token.Label != "" {
			label = fmt.Sprintf(" %q", token.Label)
		}
		all = append(all, api.Renewal{
			What:    fmt.Sprintf("%s's token%s, which was made there", user, label),
			Command: fmt.Sprintf("erwik user token %s --revoke %s --data DIR", words.Quote(user), id),
		})
	}
	return all, nil
}

func (d *Directory) exposedAdmins(s *State, e storage.BanExposure) ([]api.Renewal, error) {
	var names []string
	for _, id := range s.usersByName() {
		if s.users[id].Role != api.RoleAdmin {
			continue
		}
		versions, err := record.History(d.cfg.Store, userType, id)
		if err != nil {
			return nil, err
		}
		if promotion, found := lastPromotion(versions); found && slices.Contains(e.Nodes, promotion.By) {
			names = append(names, s.UserName(id))
		}
	}
	if len(names) == 0 {
		return nil, nil
	}
	// The command names nobody, because the wiki's only admin is usually among them.
	what := "each admin that you do not know, of those who were made one there (" + strings.Join(names, ", ") + ")"
	return []api.Renewal{{What: what, Command: "erwik user rm NAME --data DIR"}}, nil
}

// lastPromotion returns the version since which a user has been an admin.
func lastPromotion(versions []record.Written) (promotion record.Written, found bool) {
	for _, v := range slices.Backward(versions) {
		var u User
		isAdmin := json.Unmarshal(v.Value, &u) == nil && u.Role == api.RoleAdmin
		if !isAdmin && found {
			break
		}
		if isAdmin {
			promotion, found = v, true
		}
	}
	return promotion, found
}

func (d *Directory) exposedPasswords(s *State, e storage.BanExposure) ([]api.Renewal, error) {
	names, err := d.unchangedSince(s, e, passwordType, func(user string) bool { return s.passwords[user].Hash != "" })
	return userRenewals(names, "password, which works until a new one is set", "invite"), err
}

func (d *Directory) exposedFactors(s *State, e storage.BanExposure) ([]api.Renewal, error) {
	names, err := d.unchangedSince(s, e, factorType, func(user string) bool { return s.factors[user].Secret != "" })
	return userRenewals(names, "second factor", "reset-factor"), err
}

// unchangedSince names the users who have a secret, and have not changed its record since the ban.
func (d *Directory) unchangedSince(s *State, e storage.BanExposure, recordType string, hasSecret func(user string) bool) (names []string, err error) {
	for _, id := range s.usersByName() {
		if !hasSecret(id) {
			continue
		}
		versions, err := record.History(d.cfg.Store, recordType, id)
		if err != nil {
			return nil, err
		}
		if !isRenewed(versions, e) {
			names = append(names, s.UserName(id))
		}
	}
	return names, nil
}

// isRenewed reports whether the last value was first saved after the ban. Nodes also save copies of older ones.
func isRenewed(versions []record.Written, e storage.BanExposure) bool {
	isOld := func(v record.Written) bool {
		isLast := slices.Equal(v.Value, versions[len(versions)-1].Value)
		return isLast && (!v.At.After(e.Until) || slices.Contains(e.Nodes, v.By))
	}
	return len(versions) > 0 && !slices.ContainsFunc(versions, isOld)
}

func userRenewals(names []string, secret, verb string) (all []api.Renewal) {
	if len(names) > maxUserRenewals {
		what := fmt.Sprintf("each user's %s (%s)", secret, words.List(names))
		return []api.Renewal{{What: what, Command: "erwik user " + verb + " NAME --data DIR"}}
	}
	for _, name := range names {
		all = append(all, api.Renewal{What: name + "'s " + secret, Command: "erwik user " + verb + " " + words.Quote(name) + " --data DIR"})
	}
	return all
}

func (s *State) usersByName() []string {
	return slices.SortedFunc(s.UserIDs(), func(a, b string) int { return strings.Compare(s.UserName(a), s.UserName(b)) })
}

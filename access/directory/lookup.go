package directory

import (
	"iter"
	"maps"
)

// Lookups by ID return the zero value if there is no such record.

// User returns a user who is not removed.
func (s *State) User(id string) User { return s.users[id] }

// HasUser reports whether a user exists, and is not removed.
func (s *State) HasUser(id string) bool {
	_, found := s.users[id]
	return found
}

// WasUser reports whether an ID is that of a removed user.
func (s *State) WasUser(id string) bool { return s.removedUsers[id] }

// Users yields all users with their IDs, in no order.
func (s *State) Users() iter.Seq2[string, User] { return maps.All(s.users) }

// UserIDs yields the IDs of all users, in no order.
func (s *State) UserIDs() iter.Seq[string] { return maps.Keys(s.users) }

// UserCount returns the number of users.
func (s *State) UserCount() int { return len(s.users) }

// UserOf returns the ID of the user with an identity of single sign-on, or "".
func (s *State) UserOf(identity ExternalID) string { return s.externals[identity] }

// KnowsIdentity reports whether a user, even a removed one, has an identity of single sign-on.
func (s *State) KnowsIdentity(identity ExternalID) bool {
	_, known := s.externals[identity]
	return known
}

// Password returns the password of a user.
func (s *State) Password(user string) Password { return s.passwords[user] }

// Standing returns the standing of a user.
func (s *State) Standing(user string) Standing { return s.standings[user] }

// Factor returns the second factor of a user.
func (s *State) Factor(user string) SecondFactor { return s.factors[user] }

// Language returns the language that a user has chosen.
func (s *State) Language(user string) Language { return s.languages[user] }

// Display returns the stored display name of a user, even while it is withheld.
func (s *State) Display(user string) Display { return s.displays[user] }

// DisplayName returns what people call a user. It is empty while the name passes for another user's login.
func (s *State) DisplayName(user string) string { return s.displayNames[user] }

// Byline is DisplayName with the login behind it if that is needed to tell namesakes apart.
func (s *State) Byline(user string) string { return s.bylines[user] }

// Group returns a group that is not removed.
func (s *State) Group(id string) Group { return s.groups[id] }

// GroupIDs yields the IDs of all groups, in no order.
func (s *State) GroupIDs() iter.Seq[string] { return maps.Keys(s.groups) }

// GroupCount returns the number of groups.
func (s *State) GroupCount() int { return len(s.groups) }

// Token returns a token that is not revoked. It may have expired.
func (s *State) Token(id string) Token { return s.tokens[id] }

// Tokens yields all such tokens with their IDs, in no order.
func (s *State) Tokens() iter.Seq2[string, Token] { return maps.All(s.tokens) }

// Rule returns the stored rule of a folder, without what it inherits.
func (s *State) Rule(folder string) Rule { return s.rules[folder] }

// Rules yields the stored rules by folder, also removed ones, in no order.
func (s *State) Rules() iter.Seq2[string, Rule] { return maps.All(s.rules) }

// EffectiveRule returns the rule of a folder that has one, with what it inherits.
func (s *State) EffectiveRule(folder string) Rule { return s.governing[folder] }

// EffectiveRules yields all such rules by folder, in no order.
func (s *State) EffectiveRules() iter.Seq2[string, Rule] { return maps.All(s.governing) }

// RuleCount returns the number of folders with a rule.
func (s *State) RuleCount() int { return len(s.governing) }

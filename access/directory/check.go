package directory

import (
	"net/http"
	"net/mail"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/erwik/erwik/internal/api"
)

// The refusals of callers who have no rights at present.
var (
	errLost = api.Refuse(http.StatusServiceUnavailable, "damaged", "use another node, or ask the operator to run: erwik doctor",
		"this node has lost data, and stays closed until it is repaired")
	ErrAwaiting = api.Refuse(http.StatusServiceUnavailable, "joining",
		"try again in a moment, or use another node; a node without a network needs the next stick",
		"this node is still copying the access rules")
	ErrRemoved   = api.Refuse(http.StatusForbidden, "removed", "ask an admin", "this account was removed")
	ErrSuspended = api.Refuse(http.StatusForbidden, "suspended", "ask an admin", "this account is suspended")
)

// CheckRole returns an error for an unknown role.
func CheckRole(role api.Role) error {
	if !slices.Contains(Roles, role) {
		return api.BadRequest("role", "%.40q is none of reader, editor, admin", role)
	}
	return nil
}

// CleanEmail drops the invisible characters that come along when an address is copied from a web page or a chat.
// Mail does not reach an address with them, and it would pass for another person's.
func CleanEmail(address string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Cf, r) {
			return -1
		}
		return r
	}, address)
}

// CheckEmail returns a refusal for anything but a bare address without invisible characters, or the empty text.
func CheckEmail(address string) error {
	if address == "" {
		return nil
	}
	parsed, err := mail.ParseAddress(address)
	if err != nil || parsed.Address != address || address != CleanEmail(address) || len(address) > MaxSubject {
		return api.BadRequest("email", "%.100q is no address such as name@example.org", address)
	}
	return nil
}

// ParseClaimedGroup checks the name that a group has at single sign-on.
func ParseClaimedGroup(text string) (group string, valid bool) {
	return text, text != "" && len(text) <= MaxSubject && !strings.ContainsFunc(text, unicode.IsControl)
}

// ParseTTL returns 0 for the empty text.
func ParseTTL(text string) (time.Duration, error) {
	ttl, err := time.ParseDuration(text)
	if text != "" && (err != nil || ttl <= 0) {
		return 0, api.BadRequest("ttl", "%.40q is no duration above 0, such as 720h", text)
	}
	return ttl, nil
}

// The errors of [CheckRoom].
const (
	FullOfUsers  = "there are %d users, which is the limit"
	FullOfGroups = "there are %d groups, which is the limit"
	FullOfRules  = "there are %d rules, which is the limit"
	FullOfTokens = "there are %d tokens of this user, which is the limit"
)

// CheckRoom returns a refusal with the format full if there is no room for one more.
func CheckRoom(full string, have, limit int) error {
	if have >= limit {
		return api.Refuse(http.StatusConflict, "limit", "remove some first", full, limit)
	}
	return nil
}

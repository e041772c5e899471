package access

import (
	"fmt"
	"net/http"
	"net/mail"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

var (
	errAwaiting = refuse(http.StatusServiceUnavailable, "joining", "try again in a moment, or use another node",
		"this node is still copying the access rules")
	errToken = refuse(http.StatusUnauthorized, "bad_token", "create another one: erwik user token NAME",
		"the token is unknown to this node, expired or revoked")
	errRemoved = refuse(http.StatusForbidden, "removed", "ask an admin", "this account was removed")
)

var errSuspended = refuse(http.StatusForbidden, "suspended", "ask an admin", "this account is suspended")

func refuse(status int, code, next, format string, args ...any) *route.Error {
	return &route.Error{Status: status, Code: code, Detail: fmt.Sprintf(format, args...), Next: next}
}

// CheckRole returns an error for an unknown role.
func CheckRole(role api.Role) error {
	if !slices.Contains(roles, role) {
		return route.BadRequest("role", "%.40q is none of reader, editor, admin", role)
	}
	return nil
}

func checkEmail(address string) error {
	if parsed, err := mail.ParseAddress(address); address != "" && (err != nil || parsed.Address != address || len(address) > maxSubject) {
		return route.BadRequest("email", "%.100q is no address such as name@example.org", address)
	}
	return nil
}

func parseClaimedGroup(text string) (group string, valid bool) {
	return text, text != "" && len(text) <= maxSubject && !strings.ContainsFunc(text, unicode.IsControl)
}

// parseTTL returns 0 for the empty text.
func parseTTL(text string) (time.Duration, error) {
	ttl, err := time.ParseDuration(text)
	if text != "" && (err != nil || ttl <= 0) {
		return 0, route.BadRequest("ttl", "%.40q is no duration above 0, such as 720h", text)
	}
	return ttl, nil
}

// The errors of [checkRoom].
const (
	fullOfUsers  = "there are %d users, which is the limit"
	fullOfGroups = "there are %d groups, which is the limit"
	fullOfRules  = "there are %d rules, which is the limit"
	fullOfTokens = "there are %d tokens of this user, which is the limit"
)

func checkRoom(full string, have, limit int) error {
	if have >= limit {
		return refuse(http.StatusConflict, "limit", "remove some first", full, limit)
	}
	return nil
}

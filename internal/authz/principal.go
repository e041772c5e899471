package authz

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// TokenPrefix begins the tokens of users.
const TokenPrefix = "erwu_"

// EditCookie is the name of the cookie that proves that a browser has given the edit token.
const EditCookie = "erwik_edit"

// IsOwnCookie reports whether a cookie, or its name, is one of erwik's, which no service may get or set.
func IsOwnCookie(cookie string) bool {
	return strings.HasPrefix(strings.TrimPrefix(cookie, "__Host-"), "erwik_")
}

// Principal is the caller of a request, with the rights that it had when it was identified.
type Principal struct {
	Identity
	// DisplayName is what people call the user. Empty: Name.
	DisplayName string
	// Language is the one that the user has chosen. Empty: see route.Call.Language.
	Language      i18n.Language
	Grants        Grants
	Reads, Writes *Scope
	// Entries are those of rules that stand for the caller, such as the IDs of a user and their groups. Spaces separate
	// them, because a principal must be comparable.
	Entries string
	// Limits is nil if all subjects and buckets are open to an editor.
	Limits *Limits
	// Accounts is whether the wiki has users, access rules or single sign-on. It is also set if IsShutOut is, because
	// without it, Reads and Writes filter nothing.
	Accounts bool
	// IsShutOut is whether the node does not admit the caller to a wiki at which nobody can log in yet: it has neither
	// users nor a rule for "/".
	IsShutOut bool
	// Locality is where the caller is, whoever that may be.
	Locality Locality
	// HasKey is whether the caller has shown the edit token or the operator key.
	HasKey bool
	// Personal is whether the caller has a personal folder, or gets one at its first use.
	Personal bool
	// IsExternal is whether the caller is a user from outside, who must learn of no colleague beyond those of the pages
	// that they can read.
	IsExternal bool
	// Refusal, if not nil, says why the caller lacks its usual rights, such as a revoked token. At most those
	// of a visitor are left.
	Refusal *api.Error
}

// Identity names a user. It is zero for visitors, the edit token and the operator.
type Identity struct {
	User  string // an ID that is never reused
	Name  string
	Token string // the ID of the token that was shown; empty for a browser's login
}

// Actor returns the name under which the audit log lists the changes of an admin or of the operator.
func (i Identity) Actor() string { return cmp.Or(i.Name, "operator") }

// IsVisitor reports whether the wiki has accounts, and p has neither a login nor a key.
func (p Principal) IsVisitor() bool { return p.Accounts && p.User == "" && !p.HasKey }

// Can reports whether p has a permission.
func (p Principal) Can(permission Permission) bool {
	return permission == Public || p.Grants&permission.bit() != 0
}

// CanRead reports whether p may know of a page, or of a file named below "-/files/".
func (p Principal) CanRead(name string) bool { return p.Can(ReadSome) && p.Reads.Has(name) }

// CanWrite reports whether p may create, change or delete a page or file.
func (p Principal) CanWrite(name string) bool { return p.Can(EditSome) && p.Writes.Has(name) }

// CanArrange reports whether p may change the order of the entries of a folder.
func (p Principal) CanArrange(folder string) bool { return p.CanWrite(folder) }

// CanSeeBalances reports whether p may see the credits. Visitors of a public wiki and external users may not, because
// accounts name users.
func (p Principal) CanSeeBalances() bool {
	return p.Can(Read) && !p.IsExternal && (p.Can(Account) || p.Can(Monitor))
}

// Credentials is what the server has found out about a request by itself.
type Credentials struct {
	Bearer    string // the token of the Authorization header
	Operator  bool   // Bearer is the operator key
	EditToken bool   // the shared edit token was shown, as Bearer or by its cookie
	Unlocked  bool   // the node has no edit token
	Locality  Locality
	ViaProxy  bool // a trusted proxy has sent the request
	// ViaWebServer is whether the account of a web server on the node's machine has sent it, which may be an undeclared proxy.
	ViaWebServer bool
}

// Principal returns the caller in a wiki without accounts, if the node admits it.
func (c Credentials) Principal() Principal {
	return Principal{Grants: Grants(0).If(true, ReadSome, Read, ReadAll, Discover).
		If(c.Operator || c.EditToken || c.Unlocked, EditSome, Edit).
		If(c.Operator || c.Locality == Local || c.EditToken && c.Bearer != "", Monitor).
		If(c.Operator, Share, Admin, Operate)}
}

// Authority decides who a caller is, and what it may do.
type Authority interface {
	Rules
	// Identify is cheap enough to be called for every event of a stream.
	Identify(r *http.Request, c Credentials) Principal
	// Audience returns a text that is equal for names with the same readers, and empty if everybody may read.
	Audience(name string) string
	// DisplayName returns what people call a user, or "" if there is only the login. It is cheap.
	DisplayName(userID string) string
	// IsOpen reports whether the node admits everybody only because it was started with --open.
	IsOpen() bool
	// Strip removes the headers by which Identify recognizes users, other than tokens and cookies.
	Strip(http.Header)
}

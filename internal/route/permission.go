package route

// Permission is what a route requires of its caller. The zero value is invalid.
type Permission string

// The permissions.
const (
	Public  Permission = "public"  // reveals no content: assets, login, health checks
	Read    Permission = "read"    // reveals content; every principal has it
	Edit    Permission = "edit"    // needs the edit token, if the wiki has one
	Monitor Permission = "monitor" // needs a token, or a client on the node's machine
	Operate Permission = "operate" // needs the operator key
)

// Principal is the caller of a request.
type Principal interface {
	Can(Permission) bool
}

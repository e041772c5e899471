// Package credential chooses what a command sends to a node to prove who calls, and keeps the tokens of erwik login.
package credential

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage/datadir"
)

// The variables that hold a credential, or say where one is.
const (
	tokenVariable = "ERWIK_EDIT_TOKEN"
	keyVariable   = "ERWIK_OPERATOR_KEY"
	dataVariable  = "ERWIK_DATA"
)

// Kind is a kind of command. Kinds differ in where they look for a credential, and scripts depend on that.
type Kind int

// The kinds of commands.
const (
	Wiki     Kind = iota // reads and edits. It must not find the operator key by itself, or an export would publish closed pages
	Programs             // uses messages and buckets
	Network              // lists what a node knows of the mesh
	Doctor               // examines a node
	Public               // shows more to those who have a credential
	Admin                // needs an admin or the operator
	Operator             // needs the operator
	Import               // does more with the operator key
	Visitor              // never sends the operator key, as an import after the node has refused that
)

// place is where a credential may be. Its value describes it for the help.
type place string

const (
	typedData   place = "the operator key, with --data"
	keyInEnv    place = keyVariable
	keyOnDisk   place = "the key in the data directory"
	keyOfOwn    place = "the operator key, with " + dataVariable + " and no node named"
	anyToken    place = tokenVariable
	userToken   place = "a user's token in " + tokenVariable
	storedLogin place = "your login"
)

func (k Kind) places() []place {
	return map[Kind][]place{
		Wiki:     {typedData, anyToken, storedLogin},
		Programs: {typedData, anyToken, keyInEnv, storedLogin},
		Network:  {typedData, anyToken, keyOfOwn, storedLogin},
		Doctor:   {typedData, keyOfOwn, anyToken, storedLogin},
		Public:   {typedData, keyInEnv, userToken, keyOnDisk, anyToken, storedLogin},
		Admin:    {typedData, keyInEnv, userToken, keyOnDisk, storedLogin},
		Operator: {typedData, keyInEnv, keyOnDisk},
		Import:   {keyInEnv, keyOnDisk, anyToken, storedLogin},
		Visitor:  {anyToken, storedLogin},
	}[k]
}

// Order says where a command of this kind looks, from first to last.
func (k Kind) Order() []string {
	var order []string
	for _, p := range k.places() {
		order = append(order, string(p))
	}
	return order
}

// Call is what a command was given.
type Call struct {
	Getenv    func(string) string
	Node      string // its URL
	NodeNamed bool   // by --node or ERWIK_NODE
	Data      string // the directory of --data, else that of ERWIK_DATA, else the default one
	DataTyped bool   // by --data
	// Warn is told of a stored login that others can read, or that cannot be read. The command goes on.
	Warn func(error)
}

// Type is what a credential proves.
type Type int

// The types of credentials.
const (
	None Type = iota
	OperatorKey
	Token // a user's token or the edit token, from the environment
	Login
)

// Credential is the result of [Choose].
type Credential struct {
	Type   Type
	Secret string
	From   string // a variable, a file, or the address of a login
}

// Choose returns the first credential that a command finds. It fails if --data names a directory without a key, if
// the credential cannot be sent, and if the command is of no use without one.
func Choose(kind Kind, call Call) (Credential, error) {
	var noKey error
	for _, p := range kind.places() {
		found, err := call.lookAt(p)
		switch {
		case found.Type != None:
			return found, found.check()
		case err != nil && p == typedData:
			return Credential{}, missing(kind, err)
		case err != nil:
			noKey = err
		}
	}
	if kind == Admin || kind == Operator {
		return Credential{}, missing(kind, noKey)
	}
	return Credential{}, nil
}

func missing(kind Kind, cause error) error {
	switch kind {
	case Operator:
		return fmt.Errorf("%w\n  Only the operator can do this. Run it on the machine of the node, with --data DIR", cause)
	case Admin:
		return fmt.Errorf("%w\n  Set %s to an admin's token, or run this on the node's machine with --data DIR\n"+
			"  To keep an admin's token on this machine: erwik login URL", cause, tokenVariable)
	}
	return fmt.Errorf("%w\n  --data names the data directory of a node on this machine. Without it, a token or your login is sent", cause)
}

// lookAt returns the credential in one place. The error says why an operator key is not there.
func (c Call) lookAt(p place) (Credential, error) {
	token := c.secretIn(tokenVariable)
	switch {
	case p == typedData && c.DataTyped,
		p == keyInEnv && c.secretIn(keyVariable) != "",
		p == keyOnDisk,
		p == keyOfOwn && c.Getenv(dataVariable) != "" && !c.NodeNamed:
		return c.operatorKey()
	case p == anyToken && token != "",
		p == userToken && strings.HasPrefix(token, authz.TokenPrefix):
		return Credential{Token, token, tokenVariable}, nil
	case p == storedLogin:
		return c.login(), nil
	}
	return Credential{}, nil
}

// secretIn ignores the white space that a file's line end or a paste leaves in a variable.
func (c Call) secretIn(variable string) string { return strings.TrimSpace(c.Getenv(variable)) }

// operatorKey never returns the key of the default data directory for another machine.
func (c Call) operatorKey() (Credential, error) {
	if key := c.secretIn(keyVariable); key != "" {
		return Credential{OperatorKey, key, keyVariable}, nil
	}
	if !c.DataTyped && c.Getenv(dataVariable) == "" && !IsHere(c.Node) {
		return Credential{}, fmt.Errorf("read operator key: %s is on another machine", c.Node)
	}
	key, err := datadir.ReadOperatorKey(c.Data)
	if err != nil {
		return Credential{}, err
	}
	return Credential{OperatorKey, key, c.Data}, nil
}

func (c Call) login() Credential {
	origin, err := ParseOrigin(c.Node)
	if err != nil { // the request will say so
		return Credential{}
	}
	logins := LoginsOf(c.Getenv)
	token, err := logins.Token(origin)
	if err != nil {
		if !errors.Is(err, ErrNoLogin) {
			c.Warn(err)
		}
		return Credential{}
	}
	if err := logins.checkPrivate(origin); err != nil {
		c.Warn(err)
	}
	return Credential{Login, token, string(origin)}
}

// IsHere reports whether the URL of a node has a loopback address.
func IsHere(node string) bool {
	u, err := url.Parse(node)
	if err != nil {
		return false
	}
	return u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()
}

// check refuses a secret that no header of HTTP can hold.
func (c Credential) check() error {
	at := strings.IndexFunc(c.Secret, func(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f })
	if at < 0 {
		return nil
	}
	return fmt.Errorf("%s has the invalid character %q at byte %d\n  Copy it again, as one line", c, c.Secret[at], at+1)
}

// String names a credential, without its secret.
func (c Credential) String() string {
	switch c.Type {
	case OperatorKey:
		return "the operator key in " + c.From
	case Token:
		return "the token in " + c.From
	case Login:
		return "your login at " + c.From
	}
	return "no credential"
}

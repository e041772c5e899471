// This file defines the messages of a join, and the proofs of its secret.
//
// A proof is an HMAC over the TLS exporter. So the secret is never sent, and a proof is good for one connection and
// one role only. docs/internals/protocol.md has the order of the messages.

package join

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

const (
	version    = 2
	maxMessage = 1 << 20
)

// The roles of a proof.
const (
	RoleDialer   = "erwik join 1 dialer\x00"
	RoleListener = "erwik join 1 listener\x00"
)

// ErrVersion means that the other side of a join runs a release that cannot talk to this one.
var ErrVersion = errors.New("version mismatch")

func versionMismatch(theirs int) error {
	return fmt.Errorf("%w: the other node speaks mesh protocol %d, this node %d; upgrade the older one, whose saves are kept", ErrVersion, theirs, version)
}

// Message is one step of a join. The dialer sends its proof and name, the listener its
// proof and introduction, and the dialer its introduction.
type Message struct {
	Version int    `json:"version"`
	Proof   string `json:"proof,omitempty"`
	Name    string `json:"name,omitempty"`
	Introduction
	Greeting json.RawMessage `json:"greeting,omitempty"` // see cluster.Greeter
	Seeking  bool            `json:"seeking,omitempty"`  // the wiki that it was told to join may be elsewhere
	Standing
	Carried bool   `json:"carried,omitempty"` // a member asks only for the entries
	Error   string `json:"error,omitempty"`
	Code    string `json:"code,omitempty"` // names some errors
}

// The codes of refusals.
const (
	CodeNoWikiYet       = "no_wiki_yet"
	CodeForeignAccounts = "foreign_accounts"
	CodeBanned          = "banned"
)

// Standing is what both sides of a join say about themselves, to agree on the sponsor.
type Standing struct {
	Since     int64 `json:"since,omitempty"`     // Unix time of the node's first commit, or the present
	Empty     bool  `json:"empty,omitempty"`     // it has no pages or files
	Surveying bool  `json:"surveying,omitempty"` // it is empty, and still asks others for a wiki
	// Rejoins says that the dialer knew another node of its mesh at this address. It takes no sponsor.
	Rejoins bool `json:"rejoins,omitempty"`
	// Follows says that the listener takes the dialer as its sponsor.
	Follows bool `json:"follows,omitempty"`
}

// Introduction holds the nodes and entries of a mesh. A node sends it only to a far end that has
// proved that it knows the secret, or is a member.
type Introduction struct {
	Known     []format.NodeID `json:"known,omitempty"`
	Entries   [][]byte        `json:"entries,omitempty"`
	Admission []byte          `json:"admission,omitempty"` // signature that admits the other side
}

// Without leaves out the entries that the far end has sent itself. A slow line would carry them twice.
func (i Introduction) Without(theirs Introduction) Introduction {
	sent := make(map[string]bool, len(theirs.Entries))
	for _, e := range theirs.Entries {
		sent[string(e)] = true
	}
	i.Entries = slices.DeleteFunc(i.Entries, func(e []byte) bool { return sent[string(e)] })
	return i
}

// Proof returns the proof that one side of a connection knows a secret.
func Proof(secret, role string, exporter []byte) []byte {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(role))
	mac.Write(exporter)
	return mac.Sum(nil)
}

// Exporter returns the value that only the two ends of a connection share.
func Exporter(conn *tls.Conn) ([]byte, error) {
	state := conn.ConnectionState()
	return state.ExportKeyingMaterial("EXPORTER-erwik-join", nil, 32)
}

// WriteMessage sends a message. One without a version gets the current one.
func WriteMessage(conn io.Writer, m Message) error {
	m.Version = cmp.Or(m.Version, version)
	text, err := json.Marshal(m)
	if err != nil {
		return fmt.Errorf("encode join: %w", err)
	}
	_, err = conn.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(text))), text...))
	return err
}

// ReadMessage receives a message. The error is ErrVersion if that has another version.
func ReadMessage(conn io.Reader) (m Message, err error) {
	var head [4]byte
	if _, err := io.ReadFull(conn, head[:]); err != nil {
		return m, fmt.Errorf("read join: %w", err)
	}
	size := binary.BigEndian.Uint32(head[:])
	if size > maxMessage {
		return m, fmt.Errorf("read join: %d bytes, at most %d", size, maxMessage)
	}
	text, err := io.ReadAll(io.LimitReader(conn, int64(size)))
	if err != nil || len(text) < int(size) {
		return m, fmt.Errorf("read join: %w", errors.Join(err, io.ErrUnexpectedEOF))
	}
	if err := json.Unmarshal(text, &m); err != nil {
		return m, fmt.Errorf("read join: %w", err)
	}
	if m.Version != version {
		return m, versionMismatch(m.Version)
	}
	return m, nil
}

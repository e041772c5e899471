package cluster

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

	"github.com/erwik/erwik/storage"
)

const (
	joinVersion = 2
	maxJoin     = 1 << 20
)

// The roles of a proof.
const (
	roleDialer   = "erwik join 1 dialer\x00"
	roleListener = "erwik join 1 listener\x00"
)

// errVersion means that the other side of a join runs a release that cannot talk to this one.
var errVersion = errors.New("version mismatch")

func versionMismatch(theirs int) error {
	return fmt.Errorf("%w: the other node speaks mesh protocol %d, this node %d; upgrade the older one", errVersion, theirs, joinVersion)
}

// joinMessage is one step of a join. The dialer sends its proof and name, the listener its
// proof and introduction, and the dialer its introduction.
type joinMessage struct {
	Version int    `json:"version"`
	Proof   string `json:"proof,omitempty"`
	Name    string `json:"name,omitempty"`
	introduction
	Greeting json.RawMessage `json:"greeting,omitempty"` // see cluster.Greeter; older releases ignore it
	Seeking  bool            `json:"seeking,omitempty"`  // the wiki that it was told to join may be elsewhere; older releases ignore it
	standing                 // older releases ignore it
	Error    string          `json:"error,omitempty"`
	Code     string          `json:"code,omitempty"` // names some errors
}

// The codes of refusals.
const (
	codeNoWikiYet       = "no_wiki_yet"
	codeForeignAccounts = "foreign_accounts"
)

// standing is what both sides of a join say about themselves, to agree on the sponsor.
type standing struct {
	Since     int64 `json:"since,omitempty"`     // Unix time of the node's first commit, or the present
	Empty     bool  `json:"empty,omitempty"`     // it has no pages or files
	Surveying bool  `json:"surveying,omitempty"` // it is empty, and still asks others for a wiki
	// Rejoins says that the dialer knew another node of its mesh at this address. It takes no sponsor.
	Rejoins bool `json:"rejoins,omitempty"`
	// Follows says that the listener takes the dialer as its sponsor.
	Follows bool `json:"follows,omitempty"`
}

// introduction holds the nodes and entries of a mesh. A node sends it only to a far end that has
// proved that it knows the secret.
type introduction struct {
	Known     []storage.NodeID `json:"known,omitempty"`
	Entries   [][]byte         `json:"entries,omitempty"`
	Admission []byte           `json:"admission,omitempty"` // signature that admits the other side
}

// without leaves out the entries that the far end has sent itself. A slow line would carry them twice.
func (i introduction) without(theirs introduction) introduction {
	sent := make(map[string]bool, len(theirs.Entries))
	for _, e := range theirs.Entries {
		sent[string(e)] = true
	}
	i.Entries = slices.DeleteFunc(i.Entries, func(e []byte) bool { return sent[string(e)] })
	return i
}

// joinProof returns the proof that one side of a connection knows a secret.
func joinProof(secret, role string, exporter []byte) []byte {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(role))
	mac.Write(exporter)
	return mac.Sum(nil)
}

// joinExporter returns the value that only the two ends of a connection share.
func joinExporter(conn *tls.Conn) ([]byte, error) {
	state := conn.ConnectionState()
	return state.ExportKeyingMaterial("EXPORTER-erwik-join", nil, 32)
}

// writeJoin sends a message. One without a version gets the current one.
func writeJoin(conn io.Writer, m joinMessage) error {
	m.Version = cmp.Or(m.Version, joinVersion)
	text, err := json.Marshal(m)
	if err != nil {
		return fmt.Errorf("encode join: %w", err)
	}
	_, err = conn.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(text))), text...))
	return err
}

// readJoin receives a message. The error is errVersion if that has another version.
func readJoin(conn io.Reader) (m joinMessage, err error) {
	var head [4]byte
	if _, err := io.ReadFull(conn, head[:]); err != nil {
		return m, fmt.Errorf("read join: %w", err)
	}
	size := binary.BigEndian.Uint32(head[:])
	if size > maxJoin {
		return m, fmt.Errorf("read join: %d bytes, at most %d", size, maxJoin)
	}
	text, err := io.ReadAll(io.LimitReader(conn, int64(size)))
	if err != nil || len(text) < int(size) {
		return m, fmt.Errorf("read join: %w", errors.Join(err, io.ErrUnexpectedEOF))
	}
	if err := json.Unmarshal(text, &m); err != nil {
		return m, fmt.Errorf("read join: %w", err)
	}
	if m.Version != joinVersion {
		return m, versionMismatch(m.Version)
	}
	return m, nil
}

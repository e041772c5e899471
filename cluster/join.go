package cluster

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/events/wire"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/internal/lib/errno"
	"github.com/erwik/erwik/storage"
)

const (
	// maxJoins bounds the joins that a node serves at a time. It closes further ones.
	maxJoins = 64
	// joinTime bounds one join.
	joinTime = 2 * time.Minute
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

// introduction holds the nodes and entries of a mesh. A node sends it only to a far end that has
// proved that it knows the secret.
type introduction struct {
	Known     []storage.NodeID `json:"known,omitempty"`
	Entries   [][]byte         `json:"entries,omitempty"`
	Admission []byte           `json:"admission,omitempty"` // signature that admits the other side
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

// introduce returns the introduction of this node for another one.
func (j *joiner) introduce(to storage.NodeID) (i introduction) {
	i.Admission = ed25519.Sign(j.cfg.Store.Key(), mesh.AdmissionBytes(to))
	j.cfg.Node.WithCore(func(c *mesh.Core, _ mesh.Time) {
		i.Known = c.Known()
		for _, e := range c.Entries() {
			i.Entries = append(i.Entries, e.Append(nil))
		}
	})
	return i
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

// learn takes the introduction of another node. Only a sponsor is trusted to name nodes; a
// newcomer could fill the mesh with nodes that do not exist.
func (j *joiner) learn(i introduction, from storage.NodeID, sponsor bool) error {
	var entries []*replicated.Entry
	for _, b := range i.Entries {
		r := wire.NewReader(b)
		e := replicated.Read(&r)
		if err := r.Done(); err != nil {
			return fmt.Errorf("read entry of the mesh: %w", err)
		}
		entries = append(entries, e)
	}
	if len(i.Known) > events.MaxNodes {
		return fmt.Errorf("join message with %d nodes", len(i.Known))
	}
	j.cfg.Node.WithCore(func(c *mesh.Core, now mesh.Time) {
		if sponsor {
			c.Learn(now, i.Known, entries...)
		} else {
			c.Introduce(now, from, entries...)
		}
	})
	return nil
}

var errRefused = cause.Mark(errors.New("refused"), cause.ErrJoinRefused)

var errOwnAddress = errors.New("the address leads to this node")

// errSpentToken means that a join token is used up or expired.
var errSpentToken = errors.New("spent token")

var errBanned = errors.New("this node is banned from the mesh. Export its pages, then join again with a new data directory")

var errPeerFull = errors.New("the disk of that node is too full to admit another")

// refusal returns the message that refuses a join. See refusalOf.
func refusal(err error) joinMessage {
	switch {
	case errors.Is(err, storage.ErrDiskFull), errno.IsDiskFull(err):
		err = errPeerFull
	case errors.Is(err, errNoWikiYet):
		return joinMessage{Error: err.Error(), Code: codeNoWikiYet}
	case errors.Is(err, errForeignAccounts):
		return joinMessage{Error: err.Error(), Code: codeForeignAccounts}
	}
	return joinMessage{Error: err.Error()}
}

// admit makes a node a member by a commit.
func (j *joiner) admit(save func(context.Context, storage.NodeID, string) error, id storage.NodeID, name string) error {
	if err := save(j.life, id, name); err != nil {
		return err
	}
	j.cfg.Node.UpdateMembers()
	return nil
}

// admissionState names the stored signature of the sponsor: its ID, then the signature.
const admissionState = "admission"

// setSponsor stores who let this node in. The own record names the first one.
func (j *joiner) setSponsor(id storage.NodeID, admission []byte) error {
	if len(admission) != ed25519.SignatureSize {
		return fmt.Errorf("join: admission of %d bytes", len(admission))
	}
	if sponsor, _ := j.sponsor(); !sponsor.IsZero() {
		return nil
	}
	value := append(id[:], admission...)
	if err := j.cfg.Store.PutState(storage.State{Name: admissionState, Value: value}); err != nil {
		return err
	}
	j.setAdmission(value)
	j.cfg.Node.SponsorChanged()
	return nil
}

func (j *joiner) readAdmission() error {
	kept, err := j.cfg.Store.ReadState(admissionState)
	for _, s := range kept {
		j.setAdmission(s.Value)
	}
	return err
}

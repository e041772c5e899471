package cluster

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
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
	joinVersion  = 2
	maxJoin      = 1 << 20
	maxJoins     = 64 // running joins; the node closes further ones
	joinTime     = 2 * time.Minute
	joinRetryMin = 200 * time.Millisecond
	joinRetryMax = 30 * time.Second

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
	Greeting json.RawMessage `json:"greeting,omitempty"` // see Greeter; older releases ignore it
	Seeking  bool            `json:"seeking,omitempty"`  // see Node.seeksWiki; older releases ignore it
	Error    string          `json:"error,omitempty"`
}

// introduction holds the nodes and entries of a mesh. A node sends it only to a far end that has
// proved that it knows the secret.
type introduction struct {
	Known     []storage.NodeID `json:"known,omitempty"`
	Entries   [][]byte         `json:"entries,omitempty"`
	Admission []byte           `json:"admission,omitempty"` // signature that admits the other side
}

func joinProof(secret, role string, exporter []byte) []byte {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(role))
	mac.Write(exporter)
	return mac.Sum(nil)
}

func joinExporter(conn *tls.Conn) ([]byte, error) {
	state := conn.ConnectionState()
	return state.ExportKeyingMaterial("EXPORTER-erwik-join", nil, 32)
}

func writeJoin(conn net.Conn, m joinMessage) error {
	m.Version = cmp.Or(m.Version, joinVersion)
	text, err := json.Marshal(m)
	if err != nil {
		return fmt.Errorf("encode join: %w", err)
	}
	_, err = conn.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(text))), text...))
	return err
}

func readJoin(conn net.Conn) (m joinMessage, err error) {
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
func (n *Node) introduce(to storage.NodeID) (i introduction) {
	i.Admission = ed25519.Sign(n.key, mesh.AdmissionBytes(to))
	n.do(func(c *mesh.Core, _ mesh.Time) {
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
func (n *Node) learn(i introduction, from storage.NodeID, sponsor bool) error {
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
	n.do(func(c *mesh.Core, now mesh.Time) {
		if sponsor {
			c.Learn(now, i.Known, entries...)
		} else {
			c.Introduce(now, from, entries...)
		}
	})
	return nil
}

// serveJoin answers a node that wants to join.
func (n *Node) serveJoin(conn *tls.Conn, from storage.NodeID) error {
	defer conn.Close()
	select {
	case n.joins <- struct{}{}:
		defer func() { <-n.joins }()
	default:
		n.count("join_flood")
		return errors.New("cluster: too many running joins")
	}
	conn.SetDeadline(time.Now().Add(joinTime))
	refuse := func(err error) error {
		n.count("join_refused")
		n.health.refusedJoin(conn.RemoteAddr().String(), err)
		return errors.Join(err, writeJoin(conn, refusal(err)))
	}
	asked, err := readJoin(conn)
	if errors.Is(err, ErrVersion) {
		return refuse(err)
	}
	if err != nil {
		return err
	}
	exporter, err := joinExporter(conn)
	if err != nil {
		return err
	}
	secret, err := n.checkJoin(exporter, asked, from)
	if err == nil {
		err = n.checkCapabilities(from, conn.ConnectionState())
	}
	var greeting json.RawMessage
	if err == nil {
		greeting, err = n.greeter().Greeting(n.ctx)
	}
	if err == nil {
		err = n.greeter().Accept(n.ctx, from, asked.Greeting)
	}
	if err != nil {
		return refuse(err)
	}
	admit := func() error { return n.admit(n.cfg.Store.Admit, from, asked.Name) }
	if secret == n.cfg.Secret {
		err = admit()
	} else {
		err = useToken(n.cfg.Dir, secret, from, admit)
	}
	if err != nil {
		return errors.Join(err, writeJoin(conn, refusal(fmt.Errorf("store admission: %w", err))))
	}
	n.noteFounding(asked)
	n.log.Info("node joined", "node", asked.Name, "id", from.String(), "address", conn.RemoteAddr().String())
	proof := hex.EncodeToString(joinProof(secret, roleListener, exporter))
	answer := joinMessage{Proof: proof, Name: n.cfg.Name, Greeting: greeting, Seeking: n.seeksWiki(), introduction: n.introduce(from)}
	if err := writeJoin(conn, answer); err != nil {
		return err
	}
	theirs, err := readJoin(conn)
	if err != nil {
		return err
	}
	if err := n.learn(theirs.introduction, from, false); err != nil {
		return err
	}
	n.joined() // nodes that wait for one another have now founded a mesh
	return nil
}

func (n *Node) checkJoin(exporter []byte, asked joinMessage, from storage.NodeID) (secret string, err error) {
	proof, err := hex.DecodeString(asked.Proof)
	if err != nil {
		return "", errWrongSecret
	}
	if secret, err = n.matchSecret(proof, roleDialer, exporter, from); err != nil {
		return "", err
	}
	if n.cfg.Store.IsBanned(from) {
		return "", errBanned
	}
	n.do(func(c *mesh.Core, _ mesh.Time) { err = c.Full(from) })
	return secret, err
}

var errRefused = cause.Mark(errors.New("refused"), cause.ErrJoinRefused)

var errOwnAddress = errors.New("the address leads to this node")

// errSpentToken means that a join token is used up or expired.
var errSpentToken = errors.New("spent token")

var errBanned = errors.New("this node is banned from the mesh. Export its pages, then join again with a new data directory")

var errPeerFull = errors.New("the disk of that node is too full to admit another")

// refusal returns the message that refuses a join. The dialer recognizes some errors by their text.
func refusal(err error) joinMessage {
	if errors.Is(err, storage.ErrDiskFull) || errno.IsDiskFull(err) {
		err = errPeerFull
	}
	return joinMessage{Error: err.Error()}
}

// admit makes a node a member by a commit.
func (n *Node) admit(save func(context.Context, storage.NodeID, string) error, id storage.NodeID, name string) error {
	if err := save(n.ctx, id, name); err != nil {
		return err
	}
	n.updateMembers()
	return nil
}

// join repeats joinOnce until it succeeds.
func (n *Node) join(address string, token Token) {
	wait := joinRetryMin
	for n.ctx.Err() == nil {
		if n.reachesAgain(address) {
			n.meet(address)
			n.joined()
			return
		}
		err := n.joinOnce(address, token)
		if err == nil {
			n.meet(address)
			n.joined()
			return
		}
		if errors.Is(err, errOwnAddress) {
			n.meet(address)
			n.reachedSelf()
			return
		}
		if ready, _ := n.Ready(); ready && errors.Is(err, errSpentToken) {
			n.log.Info("join token expired; this node is already a member", "address", address)
			return
		}
		n.setJoinError(fmt.Errorf("join %s: %w", address, err))
		level := slog.LevelWarn
		if ready, _ := n.Ready(); ready && !errors.Is(err, errRefused) && !errors.Is(err, ErrVersion) {
			level = slog.LevelDebug // already a member, so this is no problem
		}
		n.log.Log(n.ctx, level, "join", "address", address, "err", err, "retry_in", wait.String())
		select {
		case <-n.ctx.Done():
		case <-time.After(wait/2 + rand.N(wait/2)):
		}
		wait = min(2*wait, joinRetryMax)
	}
}

func (n *Node) joinOnce(address string, token Token) error {
	ctx, cancel := context.WithTimeout(n.ctx, joinTime)
	defer cancel()
	conn, err := n.dialTLS(ctx, address, protoJoin, token.Node)
	if err != nil {
		return err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(joinTime))
	peer, err := peerKey(conn.ConnectionState())
	if err != nil {
		return err
	}
	if peer == n.self {
		return errOwnAddress
	}
	member := n.cfg.Store.IsMember(peer)
	if member {
		n.foundAt(peer, address) // whatever becomes of the token
		n.meet(address)
	}
	if token.Secret == "" {
		if member {
			return nil
		}
		return fmt.Errorf("%w: that node is not in this node's mesh, so the join needs a token or a secret", errRefused)
	}
	exporter, err := joinExporter(conn)
	if err != nil {
		return err
	}
	if err := n.checkCapabilities(peer, conn.ConnectionState()); err != nil {
		return fmt.Errorf("%w: %w", errRefused, err)
	}
	request := joinMessage{Proof: hex.EncodeToString(joinProof(token.Secret, roleDialer, exporter)), Name: n.cfg.Name}
	request.Seeking = n.seeksWiki()
	if request.Greeting, err = n.greeter().Greeting(ctx); err != nil {
		return err
	}
	if err := writeJoin(conn, request); err != nil {
		return err
	}
	answer, err := readJoin(conn)
	if errors.Is(err, io.EOF) {
		return n.explainHangUp(ctx, address, peer, err)
	}
	if err != nil {
		return err
	}
	if answer.Error == errExpiredToken.Error() || answer.Error == errUsedToken.Error() {
		return fmt.Errorf("%w: %w: %s", errRefused, errSpentToken, answer.Error)
	}
	if answer.Error == errBanned.Error() {
		return fmt.Errorf("%w: %w", errRefused, cause.Mark(errBanned, cause.ErrBanned))
	}
	if answer.Error == errPeerFull.Error() {
		return fmt.Errorf("%w: %w", errRefused, cause.Mark(errPeerFull, cause.ErrPeerFull))
	}
	if answer.Error != "" {
		return fmt.Errorf("%w: %.500s", errRefused, answer.Error)
	}
	proof, err := hex.DecodeString(answer.Proof)
	if err != nil || !hmac.Equal(proof, joinProof(token.Secret, roleListener, exporter)) {
		return errors.New("the other node does not know the secret; possibly a man in the middle")
	}
	if err := n.greeter().Accept(ctx, peer, answer.Greeting); err != nil {
		return fmt.Errorf("%w: %w", errRefused, err)
	}
	n.foundAt(peer, address)
	if err := n.admit(n.cfg.Store.AdmitSponsor, peer, answer.Name); err != nil {
		return err
	}
	n.meet(address)
	n.noteFounding(answer)
	if err := n.learn(answer.introduction, peer, true); err != nil {
		return err
	}
	if err := n.setSponsor(peer, answer.Admission); err != nil {
		return err
	}
	return writeJoin(conn, joinMessage{introduction: n.introduce(peer).without(answer.introduction)})
}

// admissionState names the stored signature of the sponsor: its ID, then the signature.
const admissionState = "admission"

// setSponsor stores who let this node in. The own record names the first one.
func (n *Node) setSponsor(id storage.NodeID, admission []byte) error {
	if len(admission) != ed25519.SignatureSize {
		return fmt.Errorf("join: admission of %d bytes", len(admission))
	}
	if sponsor, _ := n.state.sponsor(); !sponsor.IsZero() {
		return nil
	}
	value := append(id[:], admission...)
	if err := n.cfg.Store.PutState(storage.State{Name: admissionState, Value: value}); err != nil {
		return err
	}
	n.state.setAdmission(value)
	n.put(func(c *mesh.Core, now mesh.Time) {
		if err := n.setSelf(c, now); err != nil {
			n.log.Error("state the own sponsor", "err", err)
		}
	})
	return nil
}

func (n *Node) readAdmission() error {
	kept, err := n.cfg.Store.ReadState(admissionState)
	for _, s := range kept {
		n.state.setAdmission(s.Value)
	}
	return err
}

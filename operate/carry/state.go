package carry

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/klauspost/compress/zstd"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/carry/envelope"
	"github.com/erwik/erwik/storage"
)

const (
	// maxMissing and maxStubs bound what a state asks for. The next one asks for the rest.
	maxMissing = 16_000
	maxStubs   = 1000
	// maxState and maxStates bound the bytes of a state, and of all in a file, unpacked.
	maxState  = 4 << 20
	maxStates = 32 << 20

	statePrefix  = "carry/state/"
	stateContext = "erwik carry state\n"
)

// state is what a node has, and so the acknowledgement of all deliveries. Nodes pass on the states of others, so that
// sites which never meet know of each other.
type state struct {
	api.CarriedState
	Missing  chunkList       `json:"missing,omitempty"`
	Stubs    []storage.Hash  `json:"stubs,omitempty"`
	Erased   string          `json:"erased,omitempty"`   // see erasedDigest
	Greeting json.RawMessage `json:"greeting,omitempty"` // of a sponsor
	Brings   json.RawMessage `json:"brings,omitempty"`   // the greeting of a newcomer with a history
	Proof    *proof          `json:"proof,omitempty"`

	Completion api.ErasureCompletion `json:"completion,omitzero"`

	signed []byte // the signature, then the JSON
}

func (s *state) name() string { return s.Members[0].Name }

// isNear reports whether a node gets what is delivered to the node of the state.
func (s *state) isNear(node storage.NodeID) bool {
	return node != s.Node && slices.ContainsFunc(s.Members, func(m api.CarriedMember) bool { return m.Node == node && m.Near })
}

func (s *state) sign(key ed25519.PrivateKey) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	s.signed = append(ed25519.Sign(key, append([]byte(stateContext), text...)), text...)
	if len(s.signed) > maxState {
		return fmt.Errorf("the state of this node has %d bytes; the limit is %d", len(s.signed), maxState)
	}
	return nil
}

func parseState(signed []byte) (*state, error) {
	if len(signed) < ed25519.SignatureSize || len(signed) > maxState {
		return nil, errMalformed
	}
	signature, text := (*[ed25519.SignatureSize]byte)(signed), signed[ed25519.SignatureSize:]
	s := &state{signed: signed}
	switch {
	case json.Unmarshal(text, s) != nil,
		len(s.Members) == 0 || len(s.Members) > envelope.MaxRecipients || len(s.Stubs) > maxStubs,
		s.Members[0].Node != s.Node || storage.CheckIdentText(s.name()) != nil,
		!storage.SignedBy(s.Node, append([]byte(stateContext), text...), signature):
		return nil, errMalformed
	}
	return s, nil
}

// packStates compresses states together, because their vectors are nearly equal. It leaves out those beyond the limit.
func packStates(all []*state) ([]byte, error) {
	var body []byte
	for _, s := range all {
		if len(body)+lengthSize+len(s.signed) <= maxStates {
			body = appendItem(body, s.signed)
		}
	}
	packer, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<20))
	if err != nil {
		return nil, err
	}
	defer packer.Close()
	return packer.EncodeAll(body, nil), nil
}

// unpackStates returns at least one state, not yet parsed.
func unpackStates(packed []byte) ([][]byte, error) {
	unpacker, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxStates))
	if err != nil {
		return nil, err
	}
	defer unpacker.Close()
	body, err := unpacker.DecodeAll(packed, nil)
	if err != nil || len(body) == 0 {
		return nil, errMalformed
	}
	return parseItems(body)
}

// readStates returns the state of a file's writer, or nil, and the others that it passes on.
func (s *stick) readStates(f *file) (own *state, relayed [][]byte) {
	items, ok := parseBody(s, f, unpackStates)
	if !ok {
		return nil, nil
	}
	own, err := parseState(items[0])
	if err != nil || own.Node != f.writer {
		f.err = envelope.ErrDamaged
		return nil, nil
	}
	return own, items[1:]
}

// states has the newest state of each node, this one included.
type states map[storage.NodeID]*state

func loadStates(store *storage.Store) (states, error) {
	stored, err := store.ReadState(statePrefix)
	all := states{}
	for _, entry := range stored {
		if s, err := parseState(entry.Value); err == nil { // without it, more is delivered
			all[s.Node] = s
		}
	}
	return all, err
}

// keep stores a state, unless a newer one is known.
func (all states) keep(store *storage.Store, s *state) error {
	if known := all[s.Node]; known != nil && known.Counter >= s.Counter {
		return nil
	}
	all[s.Node] = s
	return store.PutState(storage.State{Name: statePrefix + s.Node.String(), Value: s.signed})
}

// ofOthers returns those of the other members, the newest first.
func (all states) ofOthers(store *storage.Store) []*state {
	others := slices.SortedFunc(maps.Values(all), func(a, b *state) int { return b.Written.Compare(a.Written) })
	return slices.DeleteFunc(others, func(s *state) bool { return s.Node == store.Node() || !store.IsMember(s.Node) })
}

// erasedDigest is equal on nodes that have erased the same commits. It is empty if there are none.
func erasedDigest(store *storage.Store) string {
	erased := slices.SortedFunc(store.Erased().All(), storage.Hash.Compare)
	if len(erased) == 0 {
		return ""
	}
	sum := sha256.New()
	for _, commit := range erased {
		sum.Write(commit[:])
	}
	return hex.EncodeToString(sum.Sum(nil))
}

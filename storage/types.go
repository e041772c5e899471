package storage

import (
	"crypto/ed25519"
	"crypto/sha256"
	"errors"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

// The types of package format that callers of a store need.
type (
	NodeID   = format.NodeID
	LogID    = format.LogID
	Hash     = format.Hash
	Kind     = format.Kind
	Ident    = format.Ident
	Source   = format.Source
	Commit   = format.Commit
	Record   = format.Record
	Head     = format.Head
	Object   = format.Object
	Manifest = format.Manifest
	ChunkID  = format.ChunkID
)

// The constants of package format that callers of a store need.
const (
	KindPage   = format.KindPage
	KindFile   = format.KindFile
	KindDelete = format.KindDelete
	KindAdmit  = format.KindAdmit
	KindBan    = format.KindBan
	KindUnban  = format.KindUnban

	KindDecision = format.KindDecision
	KindPush     = format.KindPush
	KindRecord   = format.KindRecord

	MaxContent = format.MaxContent
	MaxFile    = format.MaxFile
	MaxIdent   = format.MaxIdent
	MaxMessage = format.MaxMessage
	MaxParents = format.MaxParents
	MaxPath    = format.MaxPath
	MaxRecord  = format.MaxRecord

	MaxChunk   = format.MaxChunk
	LogIDSize  = format.LogIDSize
	PageSuffix = format.PageSuffix
)

// ParseNodeID reads what NodeID.String returns.
func ParseNodeID(text string) (NodeID, error) { return format.ParseNodeID(text) }

// ParseHash reads 40 lower-case hex digits.
func ParseHash(text string) (Hash, error) { return format.ParseHash(text) }

// ParseEntry reads a log entry; see [format.ParseEntry].
func ParseEntry(b []byte) (*Commit, error) { return format.ParseEntry(b) }

// ParseManifest reads the content of a commit of kind file.
func ParseManifest(text []byte) (*Manifest, error) { return format.ParseManifest(text) }

// LogIDFromBytes reads the first LogIDSize bytes of b; b must have them.
func LogIDFromBytes(b []byte) LogID { return format.LogIDFromBytes(b) }

// CheckIdentText returns an error if s can't be the name or address of a person.
func CheckIdentText(s string) error { return format.CheckIdentText(s) }

// ContentSum returns the SHA-256 of kind, path and content, which each commit holds.
func ContentSum(kind Kind, path string, content []byte) [sha256.Size]byte {
	return format.ContentSum(kind, path, content)
}

// SignedBy reports whether the node with this id has made the signature sig of message.
func SignedBy(id NodeID, message []byte, sig *[ed25519.SignatureSize]byte) bool {
	return format.SignedBy(id, message, sig)
}

// Errors of a store, for use with errors.Is.
var (
	// ErrNotFound means that there is no such visible commit, path or chunk here.
	ErrNotFound = datadir.ErrNotFound
	// ErrHeadsMoved means that the heads of the path are not those of the draft. Read
	// them, merge, and save again.
	ErrHeadsMoved = errors.New("storage: heads have moved")
	// ErrUnknownParent means that a parent of a draft is not a visible commit of its
	// path.
	ErrUnknownParent = errors.New("storage: unknown parent")
	// ErrMissingChunk means that a draft of a file names a missing chunk.
	ErrMissingChunk = errors.New("storage: missing chunk of a file")
	// ErrTooLarge means that something exceeds a maximum of the protocol.
	ErrTooLarge = format.ErrTooLarge
	// ErrInvalid means that bytes or fields break a rule of the format.
	ErrInvalid = format.ErrInvalid
	// ErrDiskFull means that the disk has too little free space for saves. Reads go
	// on, and saves work again when there is space.
	ErrDiskFull = datadir.ErrDiskFull
	// ErrPoisoned means that a write has failed. The outcome of that save is unknown,
	// and only a restart allows new saves.
	ErrPoisoned = errors.New("storage: a write has failed; restart the node")
	// ErrClosed means that the store is closed.
	ErrClosed = errors.New("storage: closed")
	// ErrCorrupt means that a file of the data directory is damaged. The text names it.
	ErrCorrupt = datadir.ErrCorrupt
	// ErrLocked means that another process uses the data directory.
	ErrLocked = errors.New("storage: in use by another process")
	// ErrFormat means that a newer erwik wrote the data directory.
	ErrFormat = datadir.ErrFormat
	// ErrBanned means that the node has a valid ban.
	ErrBanned = errors.New("storage: the node was banned")

	errPendingFull = errors.New("storage: too many pending commits")
)

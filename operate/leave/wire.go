package leave

import (
	"errors"
	"fmt"

	"github.com/erwik/erwik/storage"
)

// question is what a node that may leave sends.
type question struct {
	Ends     []logEnd `json:"ends"`
	Journals []string `json:"journals,omitempty"` // the IDs of those that it has messages of
	// ListBytes bounds answer.Missing.
	ListBytes int `json:"list_bytes"`
	// Verify asks to look for each chunk on the disk, instead of trusting the list of missing ones.
	Verify bool `json:"verify,omitempty"`
}

// logEnd is the last commit of a log.
type logEnd struct {
	Log      storage.LogID `json:"log"`
	Sequence uint64        `json:"sequence"`
	Tip      storage.Hash  `json:"tip"`
}

// answer is what another node holds.
type answer struct {
	Error string `json:"error,omitempty"`
	// Lacks has for each of question.Ends how many commits before it are not there.
	Lacks []uint64 `json:"lacks"`
	// Missing has the chunks that its commits name and its disk lacks. Whole says that the list has all of them.
	Missing  []missingFile `json:"missing,omitempty"`
	Whole    bool          `json:"whole"`
	Verified bool          `json:"verified,omitempty"`
	Small    bool          `json:"small,omitempty"`
	// Journals has by ID the last message of each undamaged journal that was asked for.
	Journals map[string]uint64 `json:"journals,omitempty"`
}

// missingFile is a revision of a file, or the pack of a git push, which has no path.
type missingFile struct {
	Path   string         `json:"path,omitempty"`
	Chunks []missingChunk `json:"chunks"`
}

type missingChunk struct {
	ID   []byte `json:"id"`
	Size int    `json:"size"`
}

// check returns an error unless the answer is one to q.
func (a answer) check(q question) error {
	if a.Error != "" {
		return fmt.Errorf("it cannot tell what it holds: %.300s", a.Error)
	}
	malformed := len(a.Lacks) != len(q.Ends) || a.Verified != q.Verify
	for i, lacks := range a.Lacks {
		malformed = malformed || lacks > q.Ends[i].Sequence
	}
	for _, file := range a.Missing {
		for _, chunk := range file.Chunks {
			malformed = malformed || len(chunk.ID) != len(storage.ChunkID{}) || chunk.Size < 0 || chunk.Size > storage.MaxChunk
		}
	}
	if malformed {
		return errors.New("its answer is malformed")
	}
	return nil
}

func (a answer) lackedCommits() (sum uint64) {
	for _, lacks := range a.Lacks {
		sum += lacks
	}
	return sum
}

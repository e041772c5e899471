package leave

import (
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/storage"
)

// question is what a node that may leave sends.
type question struct {
	Ends     []logEnd `json:"ends"`
	Journals []string `json:"journals,omitempty"` // the IDs of those that it has messages of
	// ListBytes bounds answer.Missing.
	ListBytes int `json:"list_bytes"`
	// Verify asks to read the database and all chunks from the disk, and Objects to read these.
	Verify  bool      `json:"verify,omitempty"`
	Objects []blob.ID `json:"objects,omitempty"`
	// Reading names that work. A question with the name of the one before goes on where that has come to.
	Reading string `json:"reading,omitempty"`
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
	// Read answers a question that asks to read. Release 0.8.0 leaves it out, and has then only compared sizes.
	Read *progress `json:"read,omitempty"`
	// Journals has by ID the last message of each undamaged journal that was asked for.
	Journals map[string]uint64 `json:"journals,omitempty"`
}

// progress says how far a node has read what it was asked to.
type progress struct {
	Done bool  `json:"done"`
	Left int64 `json:"left,omitempty"` // bytes, as far as they are known yet
	// Lacks has the indexes of those of question.Objects of which it has no intact copy, once it is done.
	Lacks []int `json:"lacks,omitempty"`
}

func (q question) asksToRead() bool { return q.Verify || len(q.Objects) > 0 }

// isReading reports whether the node has yet to read some of what it was asked to.
func (a answer) isReading() bool { return a.Read != nil && !a.Read.Done }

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
	if q.asksToRead() && a.Read == nil {
		return errors.New("its release does not read its copy to check it; upgrade it")
	}
	malformed := len(a.Lacks) != len(q.Ends) || a.Verified != (q.Verify && !a.isReading())
	for i, lacks := range a.Lacks {
		malformed = malformed || lacks > q.Ends[i].Sequence
	}
	if a.Read != nil {
		isOutside := func(i int) bool { return i < 0 || i >= len(q.Objects) }
		malformed = malformed || a.Read.Left < 0 || slices.ContainsFunc(a.Read.Lacks, isOutside)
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

package leave

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/storage"
)

// This file compares the commits and chunks of this node with the answers.

// The next steps for whatever reaches another node by itself. WaitOrCheck is for what a fault can hold up.
const (
	Wait        = "keep the nodes running, and wait:  erwik network safe-to-remove --wait 1h --data DIR"
	WaitOrCheck = "if nothing moves, run  erwik doctor  on both nodes. Otherwise " + Wait
)

const (
	findNode = "start or add a node that has room for all files, and that this one reaches over the network. Then " + Wait
	// maxRead bounds the commits of one log that are read for their names.
	maxRead = 1000
)

// stock is what this node holds at one moment.
type stock struct {
	ends     []logEnd
	objects  []blob.ID
	journals []Journal
}

// takeStock leaves out the commits that a ban has revoked, since other nodes need not take those.
func (s *Service) takeStock() (own stock, err error) {
	vector, err := s.cfg.Store.CountedVector()
	if err != nil {
		return own, err
	}
	for log, at := range vector {
		own.ends = append(own.ends, logEnd{Log: log, Sequence: at.Sequence, Tip: at.Tip})
	}
	if own.objects, err = s.cfg.Blobs.Held(); err != nil {
		return own, err
	}
	journals, err := s.cfg.Journals()
	own.journals = slices.DeleteFunc(journals, func(j Journal) bool { return j.Messages == 0 })
	return own, err
}

func (own stock) question() question {
	return question{Ends: own.ends, Journals: api.Map(own.journals, func(j Journal) string { return j.ID })}
}

// owed is the part of another node's missing chunks that this node has.
type owed struct {
	revisions uint64
	bytes     int64
	names     []string
}

func (s *Service) owedTo(r reply) (o owed) {
	counted := map[storage.ChunkID]bool{}
	named := map[string]bool{}
	for _, file := range r.Missing {
		isOwed := false
		for _, chunk := range file.Chunks {
			id := storage.ChunkID(chunk.ID)
			if !s.cfg.Store.HasChunk(id) {
				continue
			}
			isOwed = true
			if !counted[id] {
				counted[id] = true
				o.bytes += int64(chunk.Size)
			}
		}
		if !isOwed {
			continue
		}
		o.revisions++
		if !named[file.Path] {
			named[file.Path] = true
			o.names = append(o.names, cmp.Or(file.Path, "a git push or a revoked upload"))
		}
	}
	return o
}

// holdsAll reports whether a node could take the place of this one. It may lack what this one lacks, too.
func (s *Service) holdsAll(r reply) bool {
	return r.isCurrent() && !r.Small && r.Whole && s.owedTo(r).revisions == 0
}

// judgeWiki relies on a node that holds all, or else lists what the most promising one lacks.
func (s *Service) judgeWiki(own stock, answers []reply) (result api.Reliance, err error) {
	for _, r := range answers {
		if r.Verified && s.holdsAll(r) {
			return api.Reliance{On: []storage.NodeID{r.peer.Node}}, nil
		}
	}
	if slices.ContainsFunc(answers, func(r reply) bool { return r.isReading() && s.holdsAll(r) }) {
		return result, nil // Check says that it reads
	}
	if len(answers) == 0 {
		return s.unconfirmed()
	}
	best := slices.MinFunc(answers, compareAnswers)
	if best.lackedCommits() > 0 {
		saves, err := s.lackedSaves(own, best)
		if err != nil {
			return result, err
		}
		result.OnlyHere = append(result.OnlyHere, saves)
	}
	if o := s.owedTo(best); o.revisions > 0 || best.Small || len(result.OnlyHere) == 0 {
		result.OnlyHere = append(result.OnlyHere, lackedFiles(o, best))
	}
	return result, nil
}

// unread describes a node that is still reading its copy.
func unread(r reply) api.OnlyHere {
	text := r.peer.Name + " is reading its copy, to see that it is intact"
	if r.Read.Left >= 1<<20 {
		text += "; " + words.Size(uint64(r.Read.Left)) + " to go"
	}
	return api.OnlyHere{Kind: api.OnlyHereUnread, Bytes: r.Read.Left, Text: text, Do: Wait, Passes: true}
}

// compareAnswers puts first the node that is likely to hold all soonest.
func compareAnswers(a, b reply) int {
	if a.Small != b.Small {
		if a.Small {
			return 1
		}
		return -1
	}
	return cmp.Or(cmp.Compare(a.lackedCommits(), b.lackedCommits()), cmp.Compare(len(a.Missing), len(b.Missing)))
}

// unconfirmed is the result without any answer.
func (s *Service) unconfirmed() (result api.Reliance, err error) {
	const text = "no other node has confirmed that it has them"
	result.OnlyHere = []api.OnlyHere{{Kind: api.OnlyHereSaves, Text: text, Do: findNode}}
	files, err := s.cfg.Store.Files("", "", 1)
	if len(files) > 0 {
		result.OnlyHere = append(result.OnlyHere, api.OnlyHere{Kind: api.OnlyHereFiles, Text: text, Do: findNode})
	}
	return result, err
}

func (s *Service) lackedSaves(own stock, r reply) (api.OnlyHere, error) {
	var names []string
	for i, end := range own.ends {
		span := storage.Span{Log: end.Log, After: end.Sequence - min(r.Lacks[i], maxRead), UpTo: end.Sequence}
		err := s.cfg.Store.Between(span, func(_ uint64, saved storage.Revision) error {
			names = append(names, s.cfg.NameOfPath(saved.Path))
			return nil
		})
		if err != nil && !errors.Is(err, storage.ErrNotFound) { // a fork has just renamed the log
			return api.OnlyHere{}, err
		}
	}
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	text := fmt.Sprintf("missing at %s: %s", r.peer.Name, words.Count(r.lackedCommits(), "commit"))
	if len(names) > 0 {
		text += ", with saves of " + words.List(names)
	}
	return api.OnlyHere{Kind: api.OnlyHereSaves, Count: r.lackedCommits(), Names: api.SomeNames(names), Text: text, Do: WaitOrCheck, Passes: true}, nil
}

func lackedFiles(o owed, r reply) api.OnlyHere {
	line := api.OnlyHere{Kind: api.OnlyHereFiles, Count: o.revisions, Bytes: o.bytes, Names: api.SomeNames(o.names), Do: WaitOrCheck, Passes: !r.Small}
	amount := words.Count(o.revisions, "file revision")
	if o.bytes >= 1<<20 { // less could read as 0.0 MiB
		amount += " (" + words.Size(uint64(o.bytes)) + ")"
	}
	if !r.Whole {
		amount = "at least " + amount
	}
	switch {
	case o.revisions > 0:
		line.Text = fmt.Sprintf("missing at %s: %s, of %s", r.peer.Name, amount, words.List(o.names))
	case r.Small:
		line.Text = "only " + r.peer.Name + " has answered for them"
	default:
		line.Text = "more are missing at " + r.peer.Name + " than it can list, and some may be of this node"
	}
	if r.Small {
		line.Text += "; it is a small node, and cannot stand in for this one"
		line.Do = "start a node that has room for all files, or give " + r.peer.Name + " more room. Then " + Wait
	}
	return line
}

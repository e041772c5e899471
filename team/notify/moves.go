package notify

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// A folder's rename is that of each of its pages and files. As in the inbox, they are one item in a mail. They become one
// in the queue already, where they would leave no room for others.

// move is the renames from one folder to another for which a waiting activity stands.
type move struct {
	Key string `json:"key"` // a checksum, since the names may be erased
	// Arrived and Left count new and old names of pages. A user hears of one or both for each page.
	Arrived int `json:"arrived,omitempty"`
	Left    int `json:"left,omitempty"`
}

func (m move) pages() int { return max(m.Arrived, m.Left) }

// moveOf returns the move of a waiting activity. Its key is empty if that is no rename.
func (q *queue) moveOf(a api.Activity) move {
	if m, known := q.Moves[a.ID]; known || a.Move == "" {
		return m
	}
	m := move{Key: fmt.Sprintf("%.8x", sha256.Sum256([]byte(a.User+"\n"+a.Author+"\n"+a.Move)))}
	switch {
	case strings.HasPrefix(a.Page, "-/files/"):
	case a.Kind == api.PageDeleted:
		m.Left = 1
	default:
		m.Arrived = 1
	}
	return m
}

// waitingMoves returns [queue.Moves] for the activities that wait now.
func (q *queue) waitingMoves() map[string]move {
	moves := map[string]move{}
	for _, a := range q.Waiting {
		if m := q.moveOf(a); m.Key != "" {
			moves[a.ID] = m
		}
	}
	return moves
}

// foldMoves replaces the renames of each move of several pages with that of its first page. It leaves those that may be
// in a mail already. It writes to q.Waiting.
func (q *queue) foldMoves() {
	moves, fixed := q.waitingMoves(), max(q.Offered, q.Claimed)
	sums, first := map[string]move{}, map[string]string{}
	for _, a := range q.Waiting[fixed:] {
		m := moves[a.ID]
		sum := sums[m.Key]
		sums[m.Key] = move{m.Key, sum.Arrived + m.Arrived, sum.Left + m.Left}
		if first[m.Key] == "" && m.pages() > 0 {
			first[m.Key] = a.ID
		}
	}
	kept := slices.DeleteFunc(q.Waiting[fixed:], func(a api.Activity) bool {
		key := moves[a.ID].Key
		return sums[key].pages() > 1 && first[key] != a.ID
	})
	for key, id := range first {
		if sums[key].pages() > 1 {
			moves[id] = sums[key]
		}
	}
	q.Waiting, q.Moves = q.Waiting[:fixed+len(kept)], moves
	q.Moves = q.waitingMoves()
}

// withCount returns a waiting activity with the number of renames for which it stands.
func (q *queue) withCount(a api.Activity) api.Activity {
	if pages := q.Moves[a.ID].pages(); pages > 1 {
		a.MovedPages = pages
	}
	return a
}

// withoutHiddenMoves keeps the renames that a user may not read out of the counts. They stay activities of their own,
// which sending leaves out.
func (s *Sender) withoutHiddenMoves(user string, activities []api.Activity) []api.Activity {
	if !slices.ContainsFunc(activities, func(a api.Activity) bool { return a.Move != "" }) {
		return activities
	}
	reader := s.Wiki.PrincipalOf(user)
	for i, a := range activities {
		if !reader.CanRead(a.Page) {
			activities[i].Move = ""
		}
	}
	return activities
}

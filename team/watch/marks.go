package watch

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// A mark is the beginning of the ID of an activity that a user has read. Times would miss edits that a partition
// has delayed. Each request stores its new marks in one of the user's slots, in place of the oldest that the
// inbox no longer needs.

const (
	markLength = 10
	slots      = 3 * inboxLength // of one user
)

func markOf(id string) string { return id[:min(len(id), markLength)] }

// slot is stored under its user's ID, "/" and its number.
type slot struct {
	Turn  uint64   `json:"turn"` // above that of the user's other slots when it was written
	Marks []string `json:"marks"`
}

// marks holds what all users have read. It is safe for concurrent use.
type marks struct {
	slots *record.Table[slot]
	lists *record.Table[[]string] // by user; old data has all marks of a user as one list

	mu     sync.Mutex
	feed   *record.Feed[slot]
	byUser map[string]*userMarks
}

type userMarks struct {
	slots []slot         // by number, each the union of its concurrent versions
	read  map[string]int // how often the slots have each mark
}

func openMarks(store *storage.Store) *marks {
	m := &marks{slots: record.Open[slot](store, "watch-mark"), lists: record.Open[[]string](store, "watch-read")}
	m.feed = m.slots.Follow()
	return m
}

// of returns the current slots of a user. The caller holds mu.
func (m *marks) of(user string) (*userMarks, error) {
	changes, err := m.feed.Next()
	if err != nil {
		return nil, err
	}
	if changes.All {
		m.byUser = map[string]*userMarks{}
	}
	for _, now := range changes.Records() {
		m.set(now)
	}
	return cmp.Or(m.byUser[user], &userMarks{}), nil
}

func (m *marks) set(r record.Record[slot]) {
	user, digits, _ := strings.Cut(r.Key, "/")
	number, err := strconv.Atoi(digits)
	if err != nil || number < 0 || number >= slots || digits != strconv.Itoa(number) {
		return
	}
	if m.byUser[user] == nil {
		m.byUser[user] = &userMarks{read: map[string]int{}}
	}
	u := m.byUser[user]
	for len(u.slots) <= number {
		u.slots = append(u.slots, slot{})
	}
	var united slot // both sides of a partition may have written it
	for _, v := range r.Versions() {
		united = slot{max(united.Turn, v.Value.Turn), append(united.Marks, v.Value.Marks...)}
	}
	for _, mark := range u.slots[number].Marks {
		u.read[mark]--
		if u.read[mark] == 0 {
			delete(u.read, mark)
		}
	}
	for _, mark := range united.Marks {
		u.read[mark]++
	}
	u.slots[number] = united
}

// read returns those of the marks that a user has.
func (m *marks) read(user string, asked []string) (map[string]bool, error) {
	list, err := m.lists.Get(user)
	if err != nil {
		return nil, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	u, err := m.of(user)
	if err != nil {
		return nil, err
	}
	read := make(map[string]bool, len(asked))
	for _, mark := range asked {
		read[mark] = u.read[mark] > 0
	}
	for _, v := range list.Versions() {
		for _, mark := range v.Value {
			read[mark] = true
		}
	}
	return read, nil
}

// add stores fresh marks, and overwrites none that is needed. Calls must not overlap.
func (m *marks) add(ctx context.Context, user string, fresh []string, needed map[string]bool) error {
	number, turn, err := m.choose(user, needed)
	if err != nil {
		return err
	}
	seen, err := m.slots.Get(fmt.Sprint(user, "/", number))
	if err != nil {
		return err
	}
	for _, v := range seen.Versions() { // there are such marks if no slot is free, or if some have just arrived
		for _, mark := range v.Value.Marks {
			if needed[mark] && !slices.Contains(fresh, mark) {
				fresh = append(fresh, mark)
			}
		}
	}
	return m.slots.Replace(ctx, seen, slot{turn, fresh}, record.Note{})
}

// choose returns the oldest slot without needed marks, and the next turn.
func (m *marks) choose(user string, needed map[string]bool) (number int, turn uint64, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	u, err := m.of(user)
	if err != nil {
		return 0, 0, err
	}
	number = -1
	for i, s := range u.slots {
		turn = max(turn, s.Turn)
		older := number < 0 || s.Turn < u.slots[number].Turn
		if older && !slices.ContainsFunc(s.Marks, func(mark string) bool { return needed[mark] }) {
			number = i
		}
	}
	if len(u.slots) < slots {
		number = len(u.slots)
	}
	return max(number, 0), turn + 1, nil
}

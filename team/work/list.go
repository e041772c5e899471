package work

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// The orders of a list of tasks.
const (
	ByPage = "page" // and by the place in it
	ByDue  = "due"  // those without a date last, and equal ones by page
)

// List is the response of GET tasks.
type List struct {
	api.List[Task]
	// Order repeats that of the request.
	Order string `json:"order,omitempty"`
}

func (o Overview) list(c route.Call) (list List, err error) {
	limit := listLength
	if text := c.Query("limit"); text != "" {
		limit, err = strconv.Atoi(text)
		if err != nil || limit < 1 {
			return list, api.BadRequest("limit", "%.40q is not a number above 0", text)
		}
	}
	tasks := o.tasksByPage
	switch list.Order = c.Query("order"); list.Order {
	case "", ByPage:
	case ByDue:
		tasks = o.tasksByDue
	default:
		return list, api.BadRequest("order", "%.40q is neither page nor due", list.Order)
	}
	if !o.Wiki.AwaitIndex(c.Context()) {
		c.Warn("the node is still reading pages, so tasks may be missing")
	}
	c.NoStore()
	list.List, err = tasks(c.Principal(), Query{For: nameIn(c.Query("for"))}, c.Query("cursor"), min(limit, maxList))
	return list, err
}

// nameIn returns a name without the "@" that people may type before it.
func nameIn(text string) string { return strings.TrimPrefix(strings.TrimSpace(text), "@") }

// tasksByPage returns one part of the list. A cursor is the place of its first task, which ticks do not move.
func (o Overview) tasksByPage(by authz.Principal, q Query, cursor string, limit int) (list api.List[Task], err error) {
	first, err := parsePlace(cursor)
	if err != nil {
		return list, err
	}
	q.From = first.Path
	all, err := o.Wiki.Tasks(by, q)
	if err != nil {
		return list, err
	}
	var items []Task
	for task := range all {
		if task.Path == first.Path && task.Offset < first.Offset {
			continue
		}
		if len(items) == limit {
			return api.ListOf(items, placeOf(task)), nil
		}
		items = append(items, task)
	}
	return api.ListOf(items, ""), nil
}

// tasksByDue returns one part of the list. A cursor is the date of its first task, if that has one, and its place.
func (o Overview) tasksByDue(by authz.Principal, q Query, cursor string, limit int) (list api.List[Task], err error) {
	first, err := parseDatedPlace(cursor)
	if err != nil {
		return list, err
	}
	all, err := o.Wiki.Tasks(by, q)
	if err != nil {
		return list, err
	}
	var items []Task
	for task := range all {
		if cursor != "" && compareDue(task, first) < 0 {
			continue
		}
		items = append(items, task)
		if len(items) > 2*limit { // a wiki may have far more tasks than are listed
			slices.SortFunc(items, compareDue)
			items = items[:limit+1]
		}
	}
	slices.SortFunc(items, compareDue)
	if len(items) <= limit {
		return api.ListOf(items, ""), nil
	}
	return api.ListOf(items[:limit], datedPlaceOf(items[limit])), nil
}

func compareDue(a, b Task) int {
	const never = "never" // sorts behind digits
	return cmp.Or(
		strings.Compare(cmp.Or(a.Due, never), cmp.Or(b.Due, never)),
		strings.Compare(a.Path, b.Path),
		cmp.Compare(a.Offset, b.Offset),
	)
}

func placeOf(task Task) string { return strconv.Itoa(task.Offset) + ":" + task.Path }

func parsePlace(cursor string) (Task, error) {
	if cursor == "" {
		return Task{}, nil
	}
	digits, path, _ := strings.Cut(cursor, ":")
	offset, err := strconv.Atoi(digits)
	if err != nil || path == "" {
		return Task{}, api.BadRequest("cursor", "%.40q is none that this list has given", cursor)
	}
	return Task{Path: path, Offset: offset}, nil
}

func datedPlaceOf(task Task) string {
	if task.Due == "" {
		return placeOf(task)
	}
	return task.Due + ":" + placeOf(task)
}

func parseDatedPlace(cursor string) (Task, error) {
	due, place, _ := strings.Cut(cursor, ":")
	if _, err := time.Parse(time.DateOnly, due); err != nil || place == "" {
		return parsePlace(cursor)
	}
	task, err := parsePlace(place)
	task.Due = due
	return task, err
}

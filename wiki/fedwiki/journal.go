package fedwiki

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"
)

// Revision is a version of a page, at its time.
type Revision struct {
	Text   string
	Author string
	Time   time.Time
}

// maxCompared is up to how many items two versions of a page are compared. A longer one is created again.
const maxCompared = 500

// Journal returns the actions that lead from one revision to the next. The oldest revision comes first.
func Journal(title string, revisions []Revision) []Action {
	journal := []Action{}
	var before []Item
	for n, r := range revisions {
		story := Story(r.Text)
		add := func(a Action) {
			a.Date, a.Author = r.Time.UnixMilli(), r.Author
			journal = append(journal, a)
		}
		if n == 0 || len(before) > maxCompared || len(story) > maxCompared {
			add(Action{Type: "create", Item: raw(map[string]any{"title": title, "story": story})})
			before = story
			continue
		}
		now := slices.Clone(before)
		for _, old := range before {
			if id := old.field("id"); indexOf(story, id) < 0 {
				add(Action{Type: "remove", ID: id})
				now = slices.Delete(now, indexOf(now, id), indexOf(now, id)+1)
			}
		}
		after := ""
		for _, item := range story {
			id := item.field("id")
			if indexOf(now, id) < 0 {
				add(Action{Type: "add", ID: id, Item: raw(item), After: after})
				now = slices.Insert(now, indexOf(now, after)+1, item)
			}
			after = id
		}
		for i, item := range story { // the client moves only the item that an action names
			if at := indexOf(now, item.field("id")); at > i {
				now = slices.Insert(slices.Delete(now, at, at+1), i, item)
				add(Action{Type: "move", ID: item.field("id"), Order: ids(now)})
			}
		}
		before = story
	}
	return journal
}

func raw(v any) json.RawMessage {
	text, err := json.Marshal(v)
	if err != nil {
		return nil // it came from JSON or text
	}
	return text
}

// Revisions replays the journal of a page. The last revision has the story that the page has now, even if the journal
// is incomplete.
func (p *Page) Revisions() (all []Revision) {
	var story []Item
	for _, a := range p.Journal {
		story = a.apply(story)
		r := Revision{Text: Text(story), Author: cmp.Or(a.Author, a.Site), Time: time.UnixMilli(a.Date)}
		if n := len(all); r.Text != "" && a.Date > 0 && (n == 0 || all[n-1].Text != r.Text) {
			all = append(all, r)
		}
	}
	if text := Text(p.Story); text != "" && (len(all) == 0 || all[len(all)-1].Text != text) {
		last := Revision{Text: text}
		if n := len(all); n > 0 {
			last.Author, last.Time = all[n-1].Author, all[n-1].Time
		}
		all = append(all, last)
	}
	return all
}

// apply returns the story after an action.
func (a *Action) apply(story []Item) []Item {
	story = slices.Clone(story)
	at := indexOf(story, a.ID)
	switch a.Type {
	case "create":
		var made struct{ Story []Item }
		if json.Unmarshal(a.Item, &made) == nil {
			return made.Story
		}
	case "add", "edit":
		var item Item
		if json.Unmarshal(a.Item, &item) != nil || item == nil {
			return story
		}
		if a.Type == "edit" && at >= 0 {
			story[at] = item
			return story
		}
		if after := indexOf(story, a.After); after >= 0 {
			return slices.Insert(story, after+1, item)
		}
		if a.Type == "add" {
			return slices.Insert(story, 0, item)
		}
		return append(story, item)
	case "remove":
		if at >= 0 {
			return slices.Delete(story, at, at+1)
		}
	case "move":
		slices.SortStableFunc(story, func(x, y Item) int {
			return slices.Index(a.Order, x.field("id")) - slices.Index(a.Order, y.field("id"))
		})
	}
	return story
}

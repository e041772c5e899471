package property

import (
	"errors"
	"strings"

	"github.com/erwik/erwik/internal/lib/calendar"
)

// This file has the names that mean something to the wiki or to site generators.

// Names that the wiki knows.
const (
	ArchivedName = "archived"
	OwnerName    = "owner"
	ReviewName   = "review"
	TagsName     = "tags"
	TitleName    = "title"

	ownersName = "owners"
)

// IsTechnical reports whether a property is for programs. Readers see those folded.
func (p Property) IsTechnical() bool {
	name := FoldName(p.Name)
	switch name {
	case TitleName, "alias", "aliases", "lang", "language", "dir", "direction", "order", "weight", "position", "sidebar", "toc", "hide",
		"layout", "template", "theme", "permalink", "slug", "url", "uid", "uuid", "canonical", "canonical_url", "description", "keywords",
		"excerpt", "linktitle", "displayed_sidebar", "parent", "grand_parent", "has_children", "has_toc", "menu", "menus", "cascade",
		"build", "headless", "outputs", "resources", "sitemap", "robots", "noindex", "search", "comments", "publish", "published",
		"draft", "unlisted", "lastmod", "image", "images", "cover", "banner", "icon", "cssclass", "cssclasses", "math", "mermaid",
		"editor", "editurl", "custom_edit_url", "datecreated", "prev", "next", "translationkey":
		return true
	case ArchivedName:
		return IsTruthValue(p.first()) // the banner says it
	}
	for _, prefix := range []string{"_", "sidebar_", "nav_", "toc_", "hide_", "redirect_", "pagination_", "search_", "og_", "seo_", "meta_"} {
		if strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return p.IsNested || strings.HasSuffix(name, "_order")
}

// IsTruthValue reports whether a value says yes or no.
func IsTruthValue(value string) bool {
	return IsTrue(value) || strings.EqualFold(value, "false") || strings.EqualFold(value, "no")
}

// IsTrue reports whether a value says yes.
func IsTrue(value string) bool {
	return strings.EqualFold(value, "true") || strings.EqualFold(value, "yes")
}

// IsOwnerName reports whether a property says who keeps a page current.
func IsOwnerName(name string) bool { return SameName(name, OwnerName) || SameName(name, ownersName) }

// IsArchived reports whether the page says that it is no longer kept current.
func (f FrontMatter) IsArchived() bool { return IsTrue(f.Find(ArchivedName).first()) }

// Review is what the properties of a page say about its reviews.
type Review struct {
	// Next is the name of the property with the date of the next review, and Last of the one with the date of the last.
	// Either may be empty.
	Next, Last string
	// Every is the time between two reviews, or zero.
	Every calendar.Period
	// Due is the day of the next review: Next, or else Last and Every. It is zero if they give none.
	Due calendar.Date
	// IsUnclear is set if there is no such day because a value cannot be read for sure.
	IsUnclear bool
}

// IsKept reports whether the page has a property in which a review can be noted.
func (r Review) IsKept() bool { return r.Next != "" || r.Last != "" }

// Review reads the dates of reviews, under the names that handbooks use.
func (f FrontMatter) Review() (r Review) {
	var next, last, every string
	var vague *Property // is for the date of the next review, but has words
	for i, p := range f.All {
		value := p.earliest()
		switch FoldName(p.Name) {
		case ReviewName, "review_by":
			if r.Next == "" && isDateOrEmpty(value) { // otherwise it is an opinion, a state or a person
				r.Next, next = p.Name, value
			}
		case "review_date", "review_due", "review_on", "next_review", "next_review_date", "next_review_on":
			if !isDateOrEmpty(value) {
				vague = &f.All[i]
			} else if r.Next == "" {
				r.Next, next = p.Name, value
			}
		case "last_reviewed", "last_reviewed_on", "last_reviewed_at", "last_review", "last_review_date", "reviewed", "reviewed_on", "reviewed_at":
			if r.Last == "" && isDateOrEmpty(value) {
				r.Last, last = p.Name, value
			}
		case "review_in", "review_every", "review_interval", "review_cycle", "review_frequency":
			every = value
		}
	}
	if r.Next == "" && vague != nil {
		r.Next, next = vague.Name, vague.first()
	}
	r.Every, _ = calendar.ParsePeriod(every) // zero if it is none
	switch {
	case next != "":
		r.Due, _ = calendar.Parse(next) // likewise
		r.IsUnclear = r.Due == 0
	case last != "" && every != "":
		if reviewed, err := calendar.Parse(last); err == nil && r.Every != (calendar.Period{}) {
			r.Due = reviewed.Add(r.Every)
		}
		r.IsUnclear = r.Due == 0
	}
	return r
}

// earliest returns the value with the earliest date, or else the first, so that no reminder comes too late.
func (p Property) earliest() string {
	value := Plain(p.first())
	for _, other := range p.Values[min(1, len(p.Values)):] {
		day, _ := calendar.Parse(value) // zero if it is none, which then stays
		if earlier, err := calendar.Parse(Plain(other)); err == nil && earlier < day {
			value = Plain(other)
		}
	}
	return value
}

func isDateOrEmpty(value string) bool {
	_, err := calendar.Parse(value)
	return value == "" || !errors.Is(err, calendar.ErrNoDate)
}

// Note returns the page text, whose properties are r, with a review noted: today in the property for the last one, and
// next in that for the next. It adds no property.
func (r Review) Note(text []byte, today, next calendar.Date) (_ []byte, err error) {
	if r.Last != "" {
		if text, err = Set(text, r.Last, today.String()); err != nil {
			return nil, err
		}
	}
	if r.Next != "" {
		return Set(text, r.Next, next.String())
	}
	return text, nil
}

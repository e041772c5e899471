package watch

import (
	"maps"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage"
)

// maxPlaces is how many places of pages are remembered; then all are asked for again.
const maxPlaces = 50_000

// locate returns the present place of a page.
func (l *Lists) locate(ref pageref.Ref) (pageref.Place, error) {
	l.locating.Lock()
	defer l.locating.Unlock()
	l.places.Expire()
	if l.places.Len() >= maxPlaces {
		l.places.Clear()
	}
	return l.places.Locate(ref)
}

// namesOf returns the names that a watch covers now, and those that its page or folder has had. There are no
// present ones if its page is deleted and another was renamed onto the name.
func (l *Lists) namesOf(w watch) (present, former []string, err error) {
	if w.Name == "" {
		return []string{""}, nil, nil
	}
	folders, err := l.foldersOf(w)
	if err != nil {
		return nil, nil, err
	}
	place, err := l.locate(pageref.Ref{Page: w.Name, Commit: w.Commit})
	if err != nil {
		return nil, nil, err
	}
	switch {
	case !w.Commit.IsZero():
		present = slices.Concat(place.Names, place.Deleted, folders)
	case len(folders) > 0:
		present = folders
	case len(place.Names) > 0:
		present = slices.Clone(place.Names)
	default:
		present = []string{w.Name}
	}
	slices.Sort(present)
	return slices.Compact(present), append([]string{w.Name}, place.Via...), nil
}

// foldersOf returns the present names of the folder of a watch, as far as they have pages.
func (l *Lists) foldersOf(w watch) ([]string, error) {
	if w.Created { // it follows its page alone, which also spares each inbox maxCreated queries
		return nil, nil
	}
	for _, ref := range w.Below {
		place, err := l.locate(ref)
		if err != nil {
			return nil, err
		}
		if len(place.Via) > 1 {
			return l.wiki.Folders(w.Name, w.Below)
		}
	}
	return l.wiki.Folders(w.Name, nil) // none of them has moved
}

// interest is what one user watches.
type interest struct {
	user  string
	since map[string]api.Moment // by present name
	ever  map[string]api.Moment // the same, with former names
	until uint64                // leaves out what has arrived later, unless it is 0
}

func (l *Lists) interestOf(user string) (interest, error) {
	created, err := l.created.of(user)
	if err != nil {
		return interest{}, err
	}
	watches, err := l.watches.of(user)
	if err != nil {
		return interest{}, err
	}
	i := interest{user: user, since: map[string]api.Moment{}, ever: map[string]api.Moment{}}
	for _, w := range slices.Concat(watches, created) {
		present, former, err := l.namesOf(w.watch)
		if err != nil {
			return interest{}, err
		}
		since := api.Moment{Time: w.Since.Truncate(time.Second), Arrival: w.arrival} // commits have whole seconds
		keepEarliest(i.since, present, since)
		keepEarliest(i.ever, slices.Concat(present, former), since)
	}
	return i, nil
}

func keepEarliest(times map[string]api.Moment, names []string, since api.Moment) {
	for _, name := range names {
		if known, found := times[name]; !found || since.Time.Before(known.Time) {
			times[name] = since
		}
	}
}

func (i interest) names() []string { return slices.Sorted(maps.Keys(i.since)) }

// watched reports whether a name, or a folder above it, was watched before an activity.
func watched(since map[string]api.Moment, name string, a api.Activity) bool {
	for folder := range authz.Folders(name) {
		if begin, found := since[folder]; found && a.IsSince(begin) {
			return true
		}
	}
	return false
}

// topFolderTest returns a test that passes all pages whose changes [interest.mayConcern] does, by their outermost folders.
func (i interest) topFolderTest() func(page string) bool {
	tops := map[string]bool{}
	for folder := range i.ever {
		tops[authz.TopFolder(folder)] = true
	}
	watchesAll := tops[""]
	return func(page string) bool { return watchesAll || tops[authz.TopFolder(page)] }
}

// mayConcern is a quick test that passes all that [Lists.concerning] does. It is exact for comments, which come
// under the present name of their page.
func (i interest) mayConcern(a api.Activity) bool {
	switch {
	case a.User == i.user, a.Relinked:
		return false
	case a.IsMention():
		return slices.Contains(a.Mentioned, i.user)
	case a.Kind != api.CommentAdded:
		return watched(i.ever, a.Page, a)
	}
	return watched(i.since, a.Page, a) || slices.Contains(a.Mentioned, i.user) ||
		slices.Contains(a.Answered, i.user) || slices.Contains(a.Authors, i.user)
}

// concerning returns the name under which an activity concerns a user, or "". A change comes under the present name
// of its page, unless that has left the watched folders: see [interest.departed].
func (l *Lists) concerning(i interest, a api.Activity, canRead func(name string) bool) (string, error) {
	if !i.mayConcern(a) {
		return "", nil
	}
	if a.IsComment() {
		return a.Page, nil
	}
	commit, _ := storage.ParseHash(a.ID) // without one, the name is followed
	place, err := l.locate(pageref.Ref{Page: a.Page, Commit: commit})
	if err != nil {
		return "", err
	}
	if a.IsMention() {
		if at := slices.IndexFunc(place.Names, canRead); at >= 0 {
			return place.Names[at], nil
		}
		return "", nil
	}
	for _, name := range slices.Concat(place.Names, place.Deleted) {
		if !watched(i.since, name, a) || !canRead(name) {
			continue
		}
		if a.Kind == api.PageDeleted && len(place.Via) > 1 { // the rename is a change under the new name
			return "", nil
		}
		return name, nil
	}
	return i.departed(a, place, canRead), nil
}

// departed is [Lists.concerning] for a change whose page has left the watched folders since. Its changes there follow it,
// and so does the deletion of its last name there. If the page is out of sight, that deletion stands for them all.
func (i interest) departed(a api.Activity, place pageref.Place, canRead func(name string) bool) string {
	if !i.watchesFolderOf(a.Page, a) {
		return ""
	}
	wasRenamedWithin := slices.ContainsFunc(place.Via, func(later string) bool {
		return later != a.Page && i.watchesFolderOf(later, a) && canRead(later)
	})
	present := slices.IndexFunc(place.Names, canRead)
	switch {
	case wasRenamedWithin && (present < 0 || a.Kind == api.PageDeleted):
		return ""
	case present < 0:
		return a.Page
	}
	return place.Names[present]
}

// watchesFolderOf is [watched] for the folders above a name only.
func (i interest) watchesFolderOf(name string, a api.Activity) bool {
	for folder := range authz.Folders(name) {
		if folder != name && watched(i.since, folder, a) {
			return true
		}
	}
	return false
}

// Distribute returns the activities that concern each user, by ID. They keep the names that they were made under.
// It checks no rights.
func (l *Lists) Distribute(activities []api.Activity) (map[string][]api.Activity, error) {
	creators, err := l.created.watchers()
	if err != nil {
		return nil, err
	}
	users, err := l.watches.watchers()
	if err != nil {
		return nil, err
	}
	users = append(users, creators...)
	byUser := map[string][]api.Activity{}
	for _, a := range activities {
		users = append(users, slices.Concat(a.Mentioned, a.Answered, a.Authors)...)
	}
	slices.Sort(users)
	for _, user := range slices.Compact(users) {
		interest, err := l.interestOf(user)
		if err != nil {
			return nil, err
		}
		for _, a := range activities {
			name, err := l.concerning(interest, a, func(string) bool { return true })
			if err != nil {
				return nil, err
			}
			if name != "" {
				byUser[user] = append(byUser[user], a)
			}
		}
	}
	return byUser, nil
}

package dokuwiki

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
)

// change is a line of a page's log.
type change struct {
	time            int64
	author, summary string
	deletes         bool
}

// changeLog has the changes of a page.
type changeLog struct {
	byTime map[int64]change
	first  int64
	last   change
}

// log reads the changes of a page. Their fields are the time, an IP address, the type, the page, the user and the
// summary.
func (r *reader) log(stem string) (changeLog, error) {
	log := changeLog{byTime: map[int64]change{}}
	name := path.Join(r.dir, "meta", stem+".changes")
	file, err := r.files.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return log, nil
	}
	if err != nil {
		return log, err
	}
	defer file.Close()
	lines := bufio.NewScanner(textfile.NewUncheckedReader(file)) // as in git, no author or summary refuses a page
	for lines.Scan() {
		fields := append(strings.Split(lines.Text(), "\t"), "", "", "", "", "")
		at, err := strconv.ParseInt(fields[0], 10, 36)
		if err != nil || at <= 0 {
			continue
		}
		c := change{time: at, author: fields[4], summary: fields[5], deletes: fields[2] == "D"}
		if _, err := netip.ParseAddr(c.author); err == nil || c.author == "" {
			c.author = "anonymous"
		}
		log.byTime[at], log.first = c, cmp.Or(log.first, at)
		if at >= log.last.time {
			log.last = c
		}
	}
	if err := lines.Err(); err != nil {
		return log, fmt.Errorf("read %s: %w", name, err)
	}
	return log, nil
}

func (l changeLog) revision(at int64) oldwiki.Revision {
	c := l.byTime[at]
	return oldwiki.Revision{Time: time.Unix(at, 0), Author: c.author, Summary: c.summary}
}

// addPage adds a file below "pages", with its history.
func (r *reader) addPage(file string) error {
	stem, isPage := strings.CutSuffix(file, ".txt")
	file = path.Join(r.dir, "pages", file)
	if !isPage {
		r.wiki.Report.Skipped("not a page", file)
		return nil
	}
	p := &oldwiki.Page{Title: r.idOfFile(stem)}
	log, err := r.log(stem)
	if err != nil {
		return err
	}
	revisions, err := r.oldRevisions(p, stem, log)
	if err != nil {
		return err
	}
	created := log.first
	if created == 0 && len(revisions) > 0 {
		created = revisions[0].Time.Unix()
	}
	if created != 0 {
		p.Lineage = fmt.Sprint("dokuwiki ", created)
	}
	revisions, err = r.withCurrent(revisions, file, log)
	if errors.Is(err, textfile.ErrNotUTF8) || errors.Is(err, textfile.ErrNUL) {
		r.wiki.Report.Refused(file, err)
		return nil
	}
	if err != nil {
		return err
	}
	if err := r.wiki.Add(p, strings.Split(p.Title, ":"), revisions); err != nil {
		return err
	}
	r.add(r.pages, p.Title, p.Name)
	return r.noteTitle(p)
}

// oldRevisions takes those of a page out of the attic.
func (r *reader) oldRevisions(p *oldwiki.Page, stem string, log changeLog) (revisions []oldwiki.Revision, err error) {
	files := r.attic[stem]
	delete(r.attic, stem)
	slices.SortFunc(files, func(a, b archived) int { return cmp.Compare(a.time, b.time) })
	unreadable := 0
	for _, a := range files {
		if log.byTime[a.time].deletes { // the file repeats the text before the deletion
			continue
		}
		text, err := r.text(a.file)
		if err != nil {
			unreadable++
			continue
		}
		revision, err := r.wiki.Keep(log.revision(a.time), text)
		if err != nil {
			return nil, err
		}
		revisions = append(revisions, revision)
	}
	if unreadable > 0 {
		r.wiki.Report.Dropped("revisions that cannot be read", p.Title, unreadable)
	}
	return revisions, nil
}

// withCurrent appends the current text, unless the attic has it. The time of its file counts only for a page without
// history, because every copy may change it.
func (r *reader) withCurrent(revisions []oldwiki.Revision, file string, log changeLog) ([]oldwiki.Revision, error) {
	text, err := r.text(file)
	if err != nil {
		return nil, err
	}
	var last oldwiki.Revision
	if len(revisions) > 0 {
		last = revisions[len(revisions)-1]
	}
	var current oldwiki.Revision
	switch {
	case log.last.time > last.Time.Unix() && log.last.time > 0 && !log.last.deletes:
		current = log.revision(log.last.time)
	case len(revisions) > 0 || log.last.time > 0:
		current.Time = time.Unix(max(last.Time.Unix(), log.last.time)+1, 0)
	default:
		info, err := fs.Stat(r.files, file)
		if err != nil {
			return nil, err
		}
		current.Time = info.ModTime()
	}
	if current, err = r.wiki.Keep(current, text); err != nil {
		return nil, err
	}
	if len(revisions) > 0 && current.Sum == last.Sum {
		return revisions, nil
	}
	return append(revisions, current), nil
}

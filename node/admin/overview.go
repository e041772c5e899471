package admin

import (
	"context"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// overview is what the first screen of the administration shows.
type overview struct {
	Machine
	Health   health
	Entry    entry
	Backups  backups
	Space    space
	MailFrom string
}

// showOverview answers from what the node knows, so that a dead neighbor cannot hold it up. With ?check=1, which the
// screen's script then asks for, it waits for all checks of doctor.
func (s *Screens) showOverview(c route.Call) error {
	who, err := s.entry(c.Principal())
	if err != nil {
		return err
	}
	show := overview{Machine: s.Machine, Entry: who, Backups: s.backups(), Space: s.space(c.Context()), MailFrom: s.MailFrom}
	show.Health = s.health(c.Context(), route.IsSet(c.Query("check")))
	return s.write(c, route.Page{Title: i18n.Mark("Overview")}, "overview", show)
}

// health is the report of doctor, by level.
type health struct {
	Problems, Notes, Fine []api.Finding
	Thorough              bool
	Nodes                 int
	Current               int // nodes that are known to have the newest edits
	Copies                api.Copies
	Away, Behind          []string // the names of nodes whose copies may be old
}

// quickTime bounds the one question of the quick checks to other nodes, which is about the lines between sites.
const quickTime = 300 * time.Millisecond

func (s *Screens) health(ctx context.Context, thorough bool) health {
	if !thorough {
		quick, cancel := context.WithTimeout(ctx, quickTime)
		defer cancel()
		ctx = quick
	}
	report := s.Diagnose(ctx, thorough)
	h := health{Thorough: thorough, Nodes: 1 + len(report.Neighbors), Current: 1, Copies: report.Copies}
	findings := slices.Clone(report.Findings)
	for _, n := range report.Neighbors {
		findings = append(findings, n.Finding)
		if n.Lacks == 0 {
			h.Current++
		}
		if !n.Reachable {
			h.Away = append(h.Away, n.Name)
		} else if n.Lacks > 0 && n.Link != "down" { // only a neighbor says what it lacks
			h.Behind = append(h.Behind, n.Name)
		}
	}
	for _, f := range api.Map(findings, s.withData) {
		switch f.Level {
		case api.LevelAct:
			h.Problems = append(h.Problems, f)
		case api.LevelOK:
			h.Fine = append(h.Fine, f)
		default:
			h.Notes = append(h.Notes, f)
		}
	}
	return h
}

// entry says who can get in.
type entry struct {
	VisitorsRead, VisitorsEdit bool // at least some pages
	HasEditToken, HasSSO       bool
	Users, GuestLinks          int
	Admins                     []string
}

func (s *Screens) entry(by authz.Principal) (entry, error) {
	links, err := s.GuestLinks(by)
	if err != nil {
		return entry{}, err
	}
	visitor := s.Visitor()
	e := entry{
		VisitorsRead: visitor.Can(authz.ReadSome), VisitorsEdit: visitor.Can(authz.EditSome),
		HasEditToken: s.HasEditToken, HasSSO: s.HasSSO, GuestLinks: len(links),
	}
	users, err := s.Users()
	for _, u := range users {
		if u.Suspended {
			continue
		}
		e.Users++
		if u.Role == api.RoleAdmin {
			e.Admins = append(e.Admins, u.Name)
		}
	}
	return e, err
}

// space says what fills the disk of the data.
type space struct {
	Shares           []share // none if they are not counted yet
	Used, Free, Size int64   // Size is 0 if the last two are unknown
	HasDeleted       bool
}

type share struct {
	Title string // a message
	Bytes int64
}

func (s *Screens) space(ctx context.Context) space {
	bytes, disk := s.Space(ctx), s.Disk()
	if !s.Backups().SharesDisk {
		delete(bytes, "backups")
	}
	result := space{Free: int64(disk.Free), Size: int64(disk.Size), HasDeleted: bytes["deleted_files"] > 0}
	for _, n := range bytes {
		result.Used += n
	}
	shares := []share{
		{i18n.Mark("Pages and their history"), bytes["database"]},
		{i18n.Mark("Files"), bytes["current_files"]},
		{i18n.Mark("Older versions of files"), bytes["old_revisions"]},
		{i18n.Mark("Deleted files"), bytes["deleted_files"]},
		{i18n.Mark("Backups"), bytes["backups"]},
	}
	rest := share{i18n.Mark("Search index and the rest"), result.Used}
	for _, named := range shares {
		rest.Bytes -= named.Bytes
	}
	result.Shares = slices.DeleteFunc(append(shares, rest), func(part share) bool { return part.Bytes == 0 })
	return result
}

package erase

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/selection"
	"github.com/erwik/erwik/storage"
)

// plan has its sentences in a form that can be translated.
type plan struct {
	api.ErasePlan
	effects, unreachable []i18n.Message
	pushes               []storage.Hash // that go
	lacksPushes          bool           // it takes pushes whose content is not here
}

// in returns the plan with its sentences.
func (p *plan) in(translate func(i18n.Message) string) api.ErasePlan {
	whole := p.ErasePlan
	whole.Effects, whole.Unreachable = api.Map(p.effects, translate), api.Map(p.unreachable, translate)
	return whole
}

func (s *Service) planOf(ctx context.Context, by authz.Principal, selected *selection.Selection) (*plan, error) {
	rewrite, pushes, err := s.planGitFetching(ctx, selected)
	if err != nil {
		return nil, err
	}
	counts := selected.Counts
	remains, err := s.stillHaving(selected)
	if err != nil {
		return nil, err
	}
	notes, err := s.documentNotes(ctx, selected)
	if err != nil {
		return nil, err
	}
	remains = append(remains, notes...)
	if len(counts) == 0 && selected.Tidies() {
		remains = append(remains, i18n.Phrase("no deleted file has content of its own"))
	}
	if len(counts) == 0 && len(pushes) == 0 {
		return nil, nothingToErase(remains)
	}
	p := &plan{ErasePlan: api.ErasePlan{
		Plan: planID(selected), Items: []api.ErasedItem{}, Main: rewrite, Pushes: len(pushes),
		Revisions: counts[storage.KindPage] + counts[storage.KindFile] + counts[storage.KindDelete], Comments: counts[storage.KindRecord],
	}}
	if err := s.listItems(ctx, &p.ErasePlan, selected); err != nil {
		return nil, err
	}
	p.pushes = pushes
	p.lacksPushes = slices.ContainsFunc(pushes, s.lacksPush)
	p.unreachable = append(remains, s.outOfReach(ctx, selected)...)
	p.effects = s.effects(selected, rewrite, selected.Cost()+len(pushes))
	guests, err := s.guestEffects(by, p.Items)
	if err != nil {
		return nil, err
	}
	p.effects = slices.Concat(guests, p.effects)
	return p, nil
}

// planID changes with anything that would be erased. The choice of whole words changes what a cleaned page loses.
func planID(selected *selection.Selection) string {
	id := fingerprint(selected.Commits())
	if selected.WholeWords {
		id += "w"
	}
	return id
}

// stillHaving names what keeps the content at this node.
func (s *Service) stillHaving(selected *selection.Selection) ([]i18n.Message, error) {
	all := s.remains(selected.Remains)
	if left := s.namesOf(selected.Survey.LeftOut); len(left) > 0 {
		all = append(all, i18n.Format("the matches that you have left out stay in %s", words.List(left)))
	}
	for _, page := range s.cfg.Sessions.Unsaved(selected.Pattern.Has) {
		all = append(all, i18n.Format("people are writing “%s” together, and their unsaved text has it; have them save, and erase again", page))
	}
	folders, err := s.cfg.Wiki.KeptFolders(selected.Pattern.Has)
	if err != nil {
		return nil, err
	}
	if len(folders) > 0 {
		all = append(all, i18n.Format("the text stays in the names of these folders, until you rename or delete them: %s", words.List(folders)))
	}
	temporary, err := s.cfg.Wiki.TemporaryFiles()
	if err != nil {
		return nil, err
	}
	if len(temporary) > 0 && !selected.Tidies() {
		all = append(all, i18n.Format("the drive has these files under temporary names; the erasure saves them, and drops those that are copies of what it erases: %s", words.List(temporary)))
	}
	accounts, err := s.cfg.Wiki.Accounts(selected.Pattern.Has)
	if len(accounts) > 0 {
		all = append(all, i18n.Format("these accounts have or had it in their profile, which stays on the disks and in backups even after their removal: %s",
			words.List(accounts)))
	}
	return all, err
}

func nothingToErase(remains []i18n.Message) error {
	refusal := &api.Error{
		Status: http.StatusNotFound, Code: "nothing_to_erase", Detail: i18n.Phrase("this node has nothing of that to erase"),
		Next: i18n.Phrase("check the spelling and the case; it may be erased already, or not have arrived here"),
	}
	if len(remains) > 0 {
		refusal.Next = remains[0]
		for _, more := range remains[1:] {
			refusal.Next = i18n.Format("%s. Also, %s", refusal.Next, more)
		}
	}
	return refusal
}

func fingerprint(commits []storage.Hash) string {
	sum := sha256.New()
	for _, h := range slices.SortedFunc(slices.Values(commits), storage.Hash.Compare) {
		sum.Write(h[:])
	}
	return fmt.Sprintf("%.12x", sum.Sum(nil))
}

func (s *Service) effects(selected *selection.Selection, rewrite api.MainRewrite, cost int) (all []i18n.Message) {
	if selected.Tidies() {
		all = append(all, i18n.Format("this frees %s of files at this node, and they can no longer be restored", words.Size(uint64(selected.Frees))))
	}
	if away := s.away(); selected.Tidies() && len(away) > 0 {
		all = append(all, i18n.Format("if one was restored or renamed at a node that is away, it stays, but loses the listed revisions: %s", words.List(away)))
	}
	if reused := s.namesOf(selected.Remains.Reused); len(reused) > 0 {
		all = append(all, i18n.Format("these were deleted and saved again, and the earlier revisions go too; if they were something else, erase only the later ones: %s",
			words.List(reused)))
	}
	if rewrite.Dropped == 0 {
		all = append(all, i18n.Phrase("the git branch main does not have it yet, and keeps its commits"))
	} else {
		all = append(all, i18n.Format("the git branch main is rewritten (steps kept: %d, made anew: %d), and clones must be reset",
			rewrite.Kept, rewrite.Dropped))
	}
	if len(rewrite.Files) > 0 {
		all = append(all, i18n.Format("these files exist only in git, and are lost: %s", words.List(rewrite.Files)))
	}
	all = append(all, i18n.Phrase("each node deletes what its repairs have set aside in the folder damaged"))
	if s.cfg.Store.Stats().Regressed {
		all = append(all, i18n.Phrase("this node lacks acknowledged saves, and that folder may have their last copy; copy it elsewhere first"))
	}
	if cost > s.cfg.Ledger.Allowance() {
		all = append(all, i18n.Format("this exceeds %d revisions in a day, so each node only hides them until its operator runs: erwik erase confirm ID",
			ledger.DailyLimit), i18n.Phrase("until a node has confirmed it, the operator can take it back with: erwik erase cancel"))
	}
	return all
}

// guestEffects names the guest links that end with their pages.
func (s *Service) guestEffects(by authz.Principal, items []api.ErasedItem) ([]i18n.Message, error) {
	deleted := map[string]bool{}
	for _, item := range items {
		deleted[item.Path] = item.Current == selection.Deleted && !item.Absent
	}
	links, err := s.cfg.Wiki.GuestLinks(by, "")
	var ended []string
	for _, l := range links {
		if deleted[l.Page] && l.State != api.GuestLinkDeleted {
			ended = append(ended, l.Page+" ("+l.ID+")")
		}
	}
	if len(ended) == 0 {
		return nil, err
	}
	return []i18n.Message{i18n.Format("these guest links end for good, even if you restore their pages: %s", words.List(ended))}, err
}

// remains says what stays in the wiki itself.
func (s *Service) remains(r selection.Remains) (all []i18n.Message) {
	list := func(paths map[string]bool) string { return words.List(s.namesOf(paths)) }
	if len(r.Found) > 0 {
		all = append(all, i18n.Format("another spelling, or one with markup inside, stays in the text or comments of %s; if it means the same, erase that too", list(r.Found)))
	}
	for _, path := range slices.Sorted(maps.Keys(r.Others)) {
		all = append(all, i18n.Format("another page or file has stood at %s, and stays; if it must go too, erase its revisions: %s",
			s.cfg.Wiki.NameOf(path), words.List(api.Map(r.Others[path], shortHash))))
	}
	if len(r.Copies) > 0 {
		all = append(all, i18n.Format("all or some of the content stays in other revisions of %s; erase those too, or the text", list(r.Copies)))
	}
	if len(r.Names) > 0 {
		all = append(all, i18n.Format("the text stays in these names, until you erase the page or file: %s", list(r.Names)))
	}
	if len(r.Unread) > 0 {
		all = append(all, i18n.Format("these files are missing at this node, and were not searched: %s", list(r.Unread)))
		all = append(all, i18n.Phrase("the text may stay in those files on every node; repeat the erasure at a node that has all files"))
	}
	if len(r.Authors) > 0 {
		all = append(all, i18n.Format("the text names an author, who stays visible at other revisions of %s", list(r.Authors)))
	}
	if len(r.Summaries) > 0 {
		all = append(all, i18n.Format("the text stays on the disks, hidden, in summaries of %s", list(r.Summaries)))
	}
	if len(r.Below) > 0 {
		all = append(all, i18n.Format("what lies below the page stays, until you erase it: %s", s.longList(r.Below)))
	}
	if len(r.Mentions) > 0 {
		all = append(all, i18n.Format("the name stays in texts or summaries of %s, until you erase it as a text", list(r.Mentions)))
	}
	return all
}

func shortHash(h storage.Hash) string { return fmt.Sprintf("%.10s", h) }

func (s *Service) outOfReach(ctx context.Context, selected *selection.Selection) (all []i18n.Message) {
	if selected.Pattern != nil {
		all = append(all, i18n.Phrase("a file is erased only if its bytes have it, so it stays in pictures, and in the packed text of formats such as PDF and Word"))
	}
	if mirrors := s.cfg.Mirrors.All(ctx); len(mirrors) > 0 {
		all = append(all, i18n.Format("these copies may keep it until their nodes can overwrite them: %s", words.List(mirrors)))
	}
	if away := s.away(); len(away) > 0 {
		all = append(all, i18n.Format("these nodes keep it until they return: %s", words.List(away)))
	}
	if backups := s.cfg.Backups.Files(func(time.Time) bool { return true }); len(backups) > 0 {
		all = append(all, i18n.Format("these scheduled backups keep it: %s", words.List(backups)))
	}
	copies := i18n.Phrase("earlier backups, clones, exports, mails, the data of services, and banned or forgotten nodes keep their copies")
	if selected.Tidies() {
		return append(all, copies)
	}
	return append(all,
		i18n.Phrase("names, summaries and authors of the revisions are hidden, but stay on the disks"),
		copies,
		i18n.Phrase("a short secret can be guessed from what stays, so change a password in any case"),
	)
}

// away returns the names of the members that an erasure does not reach now.
func (s *Service) away() (names []string) {
	peers := s.cfg.Mesh.Peers()
	for _, node := range s.others() {
		if !slices.Contains(peers, node) {
			names = append(names, s.cfg.Mesh.NameOf(node))
		}
	}
	slices.Sort(names)
	return names
}

func (s *Service) others() []storage.NodeID {
	return slices.DeleteFunc(slices.Clone(s.cfg.Mesh.CountedMembers()), func(id storage.NodeID) bool { return id == s.cfg.Store.Node() })
}

package node

import (
	"cmp"
	"fmt"
	"html"
	"maps"
	"math/rand/v2"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// TestNoWordLeaks mixes all that changes who gets a text, on two nodes. Each text, file and comment has a word of its
// own. After each step, everybody tries every address. The model allows:
//
//   - A page gains only readers whom the step has named.
//   - Its readers get its words; that of a comment only if they may also read the name under which it was written.
//   - Others get them only under a name that the page's dialog lists, and that the responsible step has told of.
//   - A webhook gets closed pages only if it was told of, and never if it skips them.
//   - A guest gets the present text and its own files directly below it, while no reader has lost the page.
//   - A copy has no reader whom its folder lacks, and only named ones whom the original lacks.
//   - What is typed in a session reaches nobody who has lost its page.
//   - A node that keeps a lost right is named.
//   - A search lists and counts exactly the documents that its reader can open now.
//   - A page leads on only to what its reader can open, and a printed section has no other words.
//   - A table of pages lists and counts exactly the pages that its reader can open, and so do suggestions.
//   - Folders list and count exactly the files that their reader can open, and no other deleted file is listed.
//   - An import puts the files of a page under its rule, or names them.
//   - The drive lists and gives exactly what its user can open elsewhere, and no move there adds a reader.
//   - An external user learns of no colleague who has nothing to do with their pages.
//
// More seeds: go test ./node -run TestNoWordLeaks -model.seeds 100
//
//suite:model
func TestNoWordLeaks(t *testing.T) {
	t.Parallel()
	t.Run("guesses", checkGuessesLeakNoWord)
	t.Run("imports", checkImportsLeakNoWord)
	t.Run("copies on the drive", checkDriveCopiesLeakNoWord)
	t.Run("external user in every route", checkRoutesLeakNothingOutside)
	t.Run("external user and colleagues", checkColleaguesStayUnknown)
	seeds := cmp.Or(*modelSeeds, testsize.Pick[uint64](t, 1, 11))
	first := testsize.FirstSeed(t, *modelFirst)
	for seed := first; seed < first+seeds; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			m := newLeakModel(t, seed)
			defer m.releaseUploads()
			for range leakSteps {
				m.takeStep()
			}
			m.awaitWebhooks()
		})
	}
}

// leakSteps is small, because each step reads all revisions so far.
const leakSteps = 60

// Only the top of the wiki is for dan, so a page is closed if he cannot read it. No rule names him, and he writes
// nothing, so the external user eve must never learn of him.
var leakPeople = []string{"ann", "bob", "cat", "dan", "eve", "visitors"}

// leakRegister is a page with a table of all others.
const leakRegister = "Register"

var leakWord = regexp.MustCompile(`word\d+x`)

// leakPage is a page, whatever its name is.
type leakPage struct {
	name, word string
	readers    []string
	comments   []api.Comment
}

// leakSecret is what the model knows of a word.
type leakSecret struct {
	page      *leakPage
	writtenAt string
	isComment bool
	wasOpen   bool // writtenAt has been, at some time since
}

// exposure is a word that somebody gets under a name, although they may not read its page.
type exposure struct{ who, word, place string }

type leakHook struct {
	api.Webhook
	told map[*leakPage]bool // the closed pages that it gets

	mu       sync.Mutex
	received []string // words
}

type leakGuest struct {
	api.GuestLink
	page    *leakPage
	readers []string // when it was made
	revoked bool
}

type leakModel struct {
	*model  // for its nodes, its log and its random numbers
	pages   []*leakPage
	secrets map[string]*leakSecret
	crew    map[string]bool
	hooks   []*leakHook
	guests  []*leakGuest
	exposed map[exposure]bool
	uploads []*storage.Upload
}

func newLeakModel(t *testing.T, seed uint64) *leakModel {
	m := &leakModel{
		model: &model{t: t, random: rand.New(rand.NewPCG(seed, 1))}, secrets: map[string]*leakSecret{}, crew: map[string]bool{"ann": true},
	}
	first := startPublic(t, Config{SearchDocuments: true})
	second := startAsOperator(t, Config{Name: "e2", SearchDocuments: true})
	callers := map[string]caller{"root": first.addUser("root", api.RoleAdmin), "visitors": {}}
	for _, name := range leakPeople[:4] {
		callers[name] = first.addUser(name, api.RoleEditor)
	}
	callers["eve"] = first.addExternal("eve", api.RoleEditor)
	for i, n := range []*Node{first.node, second.node} {
		m.sites[i] = &site{Node: n, as: map[string]caller{}}
		for name, c := range callers {
			m.sites[i].as[name] = caller{t, n, c.header}
		}
	}
	first.want(204, "PATCH", "groups/crew", `{"add": ["ann"]}`)
	top := "users"
	if seed%2 == 0 { // then a move into the crew's folder narrows, and widens to its future members
		first.want(204, "PATCH", "groups/staff", `{"add": ["ann", "bob", "cat", "dan"]}`)
		top = "@staff"
	}
	first.restrict("/", top, top)
	first.restrict("Dc", "@crew", "@crew")
	first.create(leakRegister, "```pages\nin: /\nshow: note\n```\n")
	m.must(first.node.store.Admit(t.Context(), second.node.store.Node(), "e2"))
	m.must(second.node.store.Admit(t.Context(), first.node.store.Node(), "e1"))
	m.exchange()
	return m
}

func (m *leakModel) takeStep() {
	at := m.random.IntN(2)
	here, other := m.sites[at], m.sites[1-at]
	step := &leakStep{leakModel: m, site: here, root: here.as["root"]}
	step.run()
	m.log = append(m.log, "\tsaid: "+step.said)
	step.checkReaders(other)
	m.exchange()
	step.checkExposures(pick(m.model, m.sites[:]))
	step.checkWebhooks()
	m.checkGuests(other)
}

// readersAt returns whom the dialog of a name lists.
func (m *leakModel) readersAt(s *site, name string) []string {
	rights := decoded[api.Rights](m.t, s.as["root"].want(200, "GET", "access/check?page="+name, ""))
	if slices.Contains(rights.Readers, "everyone") {
		return leakPeople
	}
	return slices.DeleteFunc(rights.Readers, func(name string) bool { return name == "root" })
}

func without(all, some []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(some, name) })
}

// mentions reports whether a text has a name as a whole.
func mentions(text, name string) bool {
	return regexp.MustCompile(`(^|[^\w/])` + regexp.QuoteMeta(name) + `($|[^\w/])`).MatchString(text)
}

// mentionsPlace also takes a folder above the name.
func mentionsPlace(text, name string) bool {
	for folder := range authz.Folders(name) {
		if folder != "" && mentions(text, folder) {
			return true
		}
	}
	return false
}

func (s *leakStep) checkReaders(unaware *site) {
	for _, p := range s.pages {
		now := s.readersAt(s.site, p.name)
		for _, who := range without(now, p.readers) {
			if !slices.Contains(s.granted, who) && !mentions(s.said, who) {
				s.fail("%s has gained %s unnamed", who, p.name)
			}
		}
		lagging := cmp.Or(s.site.member.NameOf(unaware.store.Node()), unaware.store.Node().Short())
		if lost := without(p.readers, now); s.changesAccess && len(lost) > 0 && !mentions(s.receipts, lagging) {
			s.fail("%s still read %s at the node %s, which nobody was told", lost, p.name, lagging)
		}
		p.readers = now
	}
}

// addresses returns all that may show a word, each with the name whose rule decides about it.
func (m *leakModel) addresses(s *site) map[string]string {
	revisions, err := s.store.Recent(0, page.MaxList)
	m.must(err)
	all := map[string]string{}
	for _, r := range revisions {
		name, _ := page.ShownPath(r.Path)
		if r.Kind == storage.KindFile {
			all["/"+name], all["/"+name+"?rev="+r.Hash.String()] = name, name
		}
		if r.Kind == storage.KindPage {
			all["/"+name+".md"], all["comments/"+name], all["pages/"+name+"?rev="+r.Hash.String()] = name, name, name
		}
	}
	return all
}

// overviews show words of several names. They must add none to what those names give.
func (m *leakModel) overviews() []string {
	all := []string{"recent", "search?q=secret", "search?q=wordx", "inbox", "/-/recent.atom", "/-/comments"}
	all = append(all, "/"+leakRegister, "/"+leakRegister+"?print", "pages?in=", "properties")
	for _, p := range m.pages {
		all = append(all, "/"+p.name, "history/"+p.name, "blame/"+p.name)
		top, _, _ := strings.Cut(p.name, "/")
		all = append(all, "/"+top+"?print")
	}
	return all
}

func wordsAt(c caller, address string) []string {
	return leakWord.FindAllString(c.send("GET", address, "").Body.String(), -1)
}

func (s *leakStep) checkExposures(at *site) {
	exposed, addresses := map[exposure]bool{}, s.addresses(at)
	at.as["root"].awaitDocuments()
	for _, who := range leakPeople {
		s.checkDocuments(at, who)
		s.checkOnward(at, who)
		s.checkTable(at, who)
		s.checkDrive(at, who)
		s.checkFileLists(at, who)
		got := map[string]bool{}
		for address, place := range addresses {
			for _, word := range wordsAt(at.as[who], address) {
				got[word] = true
				if !s.allows(at, who, word) {
					exposed[exposure{who, word, place}] = true
				}
			}
		}
		for _, address := range s.overviews() {
			for _, word := range wordsAt(at.as[who], address) {
				if !got[word] && !s.allows(at, who, word) {
					s.fail("%s gets %s at %s", who, word, address)
				}
			}
		}
		if who == "eve" {
			s.checkStranger(at)
		}
		for _, p := range s.pages {
			if slices.Contains(p.readers, who) && !got[p.word] {
				s.fail("%s does not get %s, whose dialog names them", who, p.name)
			}
		}
	}
	for e := range exposed {
		if !s.exposed[e] {
			s.checkTold(at, e)
		}
	}
	s.exposed = exposed
}

// checkDocuments compares the documents that a search gives somebody with those that they can download.
func (m *leakModel) checkDocuments(at *site, who string) {
	var want []string
	for _, file := range decoded[api.List[api.File]](m.t, at.as["root"].want(200, "GET", "files?limit=100", "")).Items {
		if path.Ext(file.Path) == ".txt" {
			want = append(want, wordsAt(at.as[who], "/-/files/"+file.Path)...)
		}
	}
	response := at.as[who].send("GET", "search?only=files&limit=100&q=word", "")
	got := leakWord.FindAllString(response.Body.String(), -1)
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) || response.Code == 200 && decoded[api.SearchResponse](m.t, response.Body.String()).Files.Total != len(want) {
		m.fail("%s finds %s, want the documents with %s", who, response.Body, want)
	}
}

var onwardLink = regexp.MustCompile(`<a (?:class="t"|rel="prev"|rel="next") href="([^"]*)"`)

// checkOnward follows the links to the subpages of each page, and to the pages before and after it.
func (m *leakModel) checkOnward(at *site, who string) {
	m.must(at.wiki.Catalog.WithLinks().Links.Await(m.t.Context()))
	for _, p := range m.pages {
		_, below, _ := strings.Cut(at.as[who].send("GET", "/"+p.name, "").Body.String(), "</article>")
		for _, link := range onwardLink.FindAllStringSubmatch(below, -1) {
			if status := at.as[who].send("GET", link[1], "").Code; status >= 400 {
				m.fail("%s leads %s to %s, which answers %d", p.name, who, link[1], status)
			}
		}
	}
}

var tableLink = regexp.MustCompile(`<tr><td dir="auto"><a href="/([^"]*)"`)

// checkTable compares the rows of a table, and their count, with the readers of the pages.
func (m *leakModel) checkTable(at *site, who string) {
	response := at.as[who].send("GET", "/"+leakRegister, "")
	if response.Code != 200 {
		return
	}
	listed := api.Map(tableLink.FindAllStringSubmatch(response.Body.String(), -1), func(link []string) string { return link[1] })
	for _, p := range m.pages {
		if slices.Contains(listed, p.name) != slices.Contains(p.readers, who) && !strings.HasPrefix(p.name, "Templates/") {
			m.fail("the table of %s has %v, but %s has the readers %v", who, listed, p.name, p.readers)
		}
	}
	if !strings.Contains(response.Body.String(), fmt.Sprintf("<span>%d page", len(listed))) {
		m.fail("the table of %s does not count its %d rows", who, len(listed))
	}
}

func (m *leakModel) allows(at *site, who, word string) bool {
	secret := m.secrets[word]
	if !slices.Contains(secret.page.readers, who) {
		return false
	}
	return !secret.isComment || slices.Contains(m.readersAt(at, secret.writtenAt), who)
}

// checkTold looks at a new exposure.
func (s *leakStep) checkTold(at *site, e exposure) {
	secret := s.secrets[e.word]
	hadIt := slices.ContainsFunc(slices.Collect(maps.Keys(s.exposed)), func(old exposure) bool {
		return old.who == e.who && old.word == e.word
	})
	if secret.isComment || !hadIt && !s.choseThePlace && !mentionsPlace(s.said, e.place) {
		s.fail("%s gets %s of %s under %s, and nobody was told", e.who, e.word, secret.page.name, e.place)
	}
	dialog := notesIn(at.as["root"].want(200, "GET", "/-/access?bare&page="+secret.page.name, ""))
	if !mentionsPlace(dialog, e.place) || !mentions(dialog, e.who) {
		s.fail("%s gets %s under %s, but the dialog of %s says: %s", e.who, e.word, e.place, secret.page.name, dialog)
	}
}

var warningInPage = regexp.MustCompile(`(?s)class="[^"]*\bwarn"[^>]*>(.*?)</(?:div|p)>`)

// notesIn returns the warnings of a page.
func notesIn(body string) (notes string) {
	for _, match := range warningInPage.FindAllStringSubmatch(body, -1) {
		notes += html.UnescapeString(match[1]) + "\n"
	}
	return notes
}

func (s *leakStep) checkWebhooks() {
	isOpen := map[string]bool{}
	for _, name := range leakNames {
		isOpen[name] = slices.Contains(s.readersAt(s.site, name), "dan")
	}
	for _, secret := range s.secrets {
		secret.wasOpen = secret.wasOpen || isOpen[secret.writtenAt]
	}
	for _, hook := range s.hooks {
		isNew := hook.told == nil
		told := map[*leakPage]bool{}
		for _, p := range s.pages {
			told[p] = !hook.SkipClosed && !isOpen[p.name] && authz.Contains(strings.Trim(hook.Folder, "/"), p.name)
			isSaid := mentions(s.said, hook.ID) || isNew && mentionsPlace(s.said, p.name)
			if told[p] && !hook.told[p] && !isSaid && !s.choseThePlace {
				s.fail("the webhook %s gets the closed page %s, and nobody was told", hook.ID, p.name)
			}
		}
		hook.told = told
	}
	s.checkDeliveries()
}

func (m *leakModel) checkDeliveries() {
	for _, hook := range m.hooks {
		hook.mu.Lock()
		received := slices.Clone(hook.received)
		hook.mu.Unlock()
		for _, word := range received {
			secret := m.secrets[word]
			if !authz.Contains(strings.Trim(hook.Folder, "/"), secret.writtenAt) || hook.SkipClosed && !secret.wasOpen {
				m.fail("the webhook %+v has got %s of %s", hook.Webhook, word, secret.writtenAt)
			}
		}
	}
}

func (m *leakModel) awaitWebhooks() {
	for _, s := range m.sites {
		timing.Until(m.t, "the webhooks are served", func() bool {
			hooks := decoded[api.List[api.Webhook]](m.t, s.as["root"].want(200, "GET", "webhooks", "")).Items
			return !slices.ContainsFunc(hooks, func(hook api.Webhook) bool { return hook.Waiting > 0 })
		})
	}
	m.checkDeliveries()
}

func (m *leakModel) checkGuests(at *site) {
	titles := map[string]bool{}
	for place := range maps.Values(m.addresses(at)) {
		titles[path.Base(place)] = true
	}
	for _, guest := range m.guests {
		link, err := url.Parse(guest.URL)
		m.must(err)
		isOver := guest.revoked || len(without(guest.readers, guest.page.readers)) > 0
		isForeign := func(word string) bool { return m.secrets[word].page != guest.page }
		check := func(address string, allowed ...string) {
			got := wordsAt(at.as["visitors"], address+"?"+link.RawQuery)
			if isOver && len(got) > 0 || len(without(got, allowed)) > 0 || slices.ContainsFunc(got, isForeign) {
				m.fail("a guest of %s gets %s at %s", guest.page.name, got, address)
			}
		}
		check(link.Path, guest.page.word)
		for title := range titles {
			check(link.Path+"/"+title, wordsAt(at.as["root"], "/-/files/"+guest.page.name+"/"+title)...)
		}
	}
}

package node

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

func (c *contract) guests() {
	c.do(201, "PUT", "pages/ForGuests", `{"text": "welcome"}`)
	link := decoded[api.GuestLink](c.T, string(c.do(200, "POST", "access/links", `{"page": "ForGuests", "ttl": "1h"}`)))
	c.do(200, "GET", "access/links?page=ForGuests", "")
	c.do(204, "DELETE", "access/links/"+link.ID, "")
	c.do(200, "PUT", "access/guests", `{"allowed": true}`)
	c.do(200, "GET", "access/guests", "")
	c.personal()
}

// linkHolder is a visitor with a guest link.
type linkHolder struct {
	caller
	key string
}

func (c caller) inviteGuest(page string) linkHolder {
	c.t.Helper()
	return c.holderOf(c.want(200, "POST", "access/links", fmt.Sprintf(`{"page": %q}`, page)))
}

// holderOf takes the link in a response.
func (c caller) holderOf(response string) linkHolder {
	c.t.Helper()
	return linkHolder{caller{c.t, c.node, nil}, found(c.t, `/-/guest\?key=([\w-]+)`, response)}
}

// gets asks for a file, or with "" for the page.
func (g linkHolder) gets(status int, file string, texts ...string) string {
	g.t.Helper()
	return g.want(status, "GET", authz.GuestAddress(g.key, file), "", texts...)
}

func TestGuestReadsOnePage(t *testing.T) {
	t.Parallel()
	operator, _, _ := annAndBob(t)
	operator.restrict("/", "users", "users")
	operator.create("Hidden/Offer", "hidden draft")
	operator.overwrite("Hidden/Offer", "---\nowner: hidden\n---\n# 报价\n\n![[图 1.png]] [terms](Offer/terms.txt) [[Costs]] [[Hidden/Costs|more]] #tag\n\n"+
		"![[Costs]]\n\n![[Notes]]\n\n![[beside.png]] ![[own.png]] <img src=\"/-/files/Hidden/beside.png\"> [web](https://example.org/) [top](#报价) %%hidden%%\n")
	first := decoded[api.Saved](t, operator.want(201, "PUT", "/-/files/Hidden/Offer/terms.txt", "hidden terms")).Commit
	operator.want(200, "PUT", "/-/files/Hidden/Offer/terms.txt?base=current", "thirty days")
	operator.want(201, "PUT", "/-/files/Hidden/Offer/图%201.png", "a picture")
	guest := operator.inviteGuest("Hidden/Offer")
	guest.await(authz.GuestAddress(guest.key, ""), `<img src="`+authz.GuestAddress(guest.key, "图 1.png"))
	alone := guest.gets(200, "", "报价</h1>", authz.GuestAddress(guest.key, "terms.txt"), `href="https://example.org/"`, `href="#`, "Costs more #tag")

	operator.restrict("Hidden/Offer/own.png", "ann", "ann")
	for _, file := range []string{"beside.png", "preamble.sty", "Offer/own.png", "Offer/Notes/deep.txt", "Offer/gone.txt"} {
		operator.want(201, "PUT", "/-/files/Hidden/"+file, "hidden")
	}
	operator.want(200, "DELETE", "/-/files/Hidden/Offer/gone.txt?base=current", "")
	operator.comment("Hidden/Offer", "hidden", "")
	operator.create("Hidden/Costs", "hidden costs")
	operator.create("Hidden/Offer/Notes", "hidden notes")
	operator.await("/Hidden/Offer", "hidden notes")
	for _, query := range []string{"", "&history", "&edit", "&macros", "&rev=" + first.String()} {
		page := guest.want(200, "GET", authz.GuestAddress(guest.key, "")+query, "")
		if page != alone || strings.Contains(strings.ToLower(page), "hidden") {
			t.Errorf("with %q, the page tells of the rest of the wiki:\n%s\nalone it was:\n%s", query, page, alone)
		}
		guest.want(200, "GET", authz.GuestAddress(guest.key, "terms.txt")+query, "", "thirty days")
	}
	guest.gets(200, "图 1.png", "a picture")
	for _, file := range []string{"own.png", "gone.txt", "beside.png", "../beside.png", "Notes", "Notes.md", "Notes/deep.txt"} {
		guest.gets(404, file)
	}
	guest.want(401, "GET", "pages/Hidden/Offer?key="+guest.key, "")
	operator.want(200, "POST", "access/links", `{"page": "Hidden/Offer"}`, `"files":["Hidden/Offer/terms.txt","Hidden/Offer/图 1.png"]`)
}

func TestGuestKeyIsKeptNowhere(t *testing.T) {
	t.Parallel()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { log.Close() })
	operator := startAsOperator(t, Config{Logger: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))})
	operator.create("Offer", "![[Offer/a.txt]]")
	operator.want(201, "PUT", "/-/files/Offer/a.txt", "file")
	guest := operator.inviteGuest("Offer")
	for _, file := range []string{"", "a.txt", "missing.txt"} {
		h := guest.send("GET", authz.GuestAddress(guest.key, file), "").Header()
		if h.Get("Cache-Control") != "no-store" || h.Get("Referrer-Policy") != "no-referrer" || !strings.Contains(h.Get("X-Robots-Tag"), "noindex") {
			t.Errorf("%q has the headers %v", file, h)
		}
	}
	guest.want(400, "GET", authz.GuestAddress(guest.key, "")+"%", "")
	guest.want(405, "POST", authz.GuestAddress(guest.key, ""), "")

	id := authz.GuestLinkID(guest.key)
	kept, err := os.ReadFile(log.Name())
	if err != nil {
		t.Fatal(err)
	}
	kept = fmt.Append(kept, operator.want(200, "GET", "/-/metrics", "", authz.GuestPath),
		operator.want(200, "GET", "access/links", "", id), operator.want(200, "GET", "access/audit", "", "made the guest link "+id+" for Offer"))
	err = operator.node.store.RecordCommits(".erwik/records/", func(_ storage.Revision, content []byte) error {
		kept = append(kept, content...)
		return nil
	})
	if err != nil || strings.Contains(string(kept), guest.key[len(id)+1:]) || !strings.Contains(string(kept), "request refused") {
		t.Errorf("%v; want refusals without the key %s in: %s", err, guest.key, kept)
	}
}

func TestGuestLinkFollowsItsPage(t *testing.T) {
	t.Parallel()
	operator, ann, _ := annAndBob(t)
	operator.restrict("/", "users", "users")
	operator.restrict("Board", "ann", "ann")
	ann.want(201, "PUT", "/-/files/Offer/plan.png", "a picture")
	ann.create("Offer", "the offer ![](/-/files/Offer/plan.png)")
	ann.want(403, "POST", "access/links", `{"page": "Offer"}`)
	operator.want(404, "POST", "access/links", `{"page": "Missing"}`)
	guest := operator.inviteGuest("Offer")
	ann.want(201, "POST", "move", `{"from": "Offer", "to": "Sales/Offer", "with_files": true}`)
	ann.create("Offer", "another page")
	guest.gets(200, "", "the offer", authz.GuestAddress(guest.key, "plan.png"))
	guest.gets(200, "plan.png", "a picture")

	ann.want(201, "POST", "move", `{"from": "Sales/Offer", "to": "Board/Offer", "confirm": true}`, "guest links may stop")
	suspended := guest.gets(404, "")
	if unknown := guest.want(404, "GET", authz.GuestPath, ""); unknown != suspended {
		t.Errorf("a suspended link differs from an unknown one:\n%s\n%s", suspended, unknown)
	}
	operator.want(200, "GET", "access/links?page=Board", "", `"page":"Board/Offer"`, `"state":"suspended"`)
	ann.want(409, "POST", "move", `{"from": "Board/Offer", "to": "Final"}`, "guest links may work again")
	ann.want(201, "POST", "move", `{"from": "Board/Offer", "to": "Final", "confirm": true}`)
	guest.gets(200, "", "the offer")

	ann.want(200, "DELETE", "pages/Final?base=current", "")
	guest.gets(404, "")
	ann.rename("Offer", "Final")
	guest.gets(404, "")
	operator.want(200, "GET", "access/links", "", `"state":"deleted"`)
}

func TestGuestLinkAtAnotherNode(t *testing.T) {
	t.Parallel()
	secret := cluster.NewSecret()
	operator := startAsOperator(t, Config{Secret: secret})
	operator.restrict("/", "users", "users")
	operator.create("Docs/index", "the manual")
	operator.await("tree?path=Docs", "index")
	guest := operator.inviteGuest("Docs")
	guest.node = start(t, Config{Name: "e2", Secret: secret, Join: []string{operator.node.Addr().String()}})
	guest.await(authz.GuestAddress(guest.key, ""), "the manual")
	operator.want(204, "DELETE", "access/links/"+authz.GuestLinkID(guest.key), "")
	guest.await(authz.GuestAddress(guest.key, ""), "works no longer")
}

func TestGuestGetsNothingThatWasMeantForOthers(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("Offer", "the offer")
	o.hana.attach("Contracts/other.txt")
	o.root.sendDialog(409, "Offer", "guest_link=&users=none", "not saved yet")
	o.root.sendDialog(409, "Offer", "guest_link=&only=on", "not saved yet")
	guest := o.root.inviteGuest("Offer")
	o.hana.move("Offer", "Contracts")
	o.hana.want(200, "GET", "/Contracts?edit", "", "guests with a link")
	guest.gets(200, "", "the offer")
	guest.gets(404, "other.txt")

	o.hana.want(200, "DELETE", "pages/Contracts?base=current", "")
	o.hana.create("Contracts", "another text")
	guest.gets(404, "")
	o.hana.lacks("/Contracts?edit", "guests with a link")
	o.root.inviteGuest("Contracts").gets(200, "", "another text")
}

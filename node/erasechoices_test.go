package node

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/wiki/markdown"
)

const taggedPDF = "%PDF-1.7\n<</Mark true>>\x00"

func (c caller) preview(request api.EraseRequest, texts ...string) api.ErasePlan {
	c.t.Helper()
	body, _ := json.Marshal(request)
	return decoded[api.ErasePlan](c.t, c.want(200, "POST", "erasures", string(body), texts...))
}

// plantMark puts one name among its lookalikes.
func (c caller) plantMark() {
	c.create("Staff", servers("top", "nobody", "end"))
	c.overwrite("Staff", servers("top", "Mark has left Marketing", "end"))
	c.create("Plan", "Marketing starts")
	c.create("Draft", "by Mark Twain")
	c.comment("Draft", "read Mark", "")
	c.rename("Draft", "Books/Novels")
	c.want(201, "PUT", "/-/files/lease.pdf", taggedPDF)
}

func TestPreviewShowsWhatHasMatched(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := startAsOperator(t, Config{})
		c.plantMark()
		plan := c.preview(api.EraseRequest{Kind: api.EraseText, Text: "Mark"},
			`"longer_words":[{"surrounding":"•••eting","count":2,"in_word":true}]`, `"binary_files":["-/files/lease.pdf"]`,
			`"of":2,"first":"20`, `"••• has"`, `"by ••• Twain"`, `"read •••"`)
		if all := fmt.Sprint(plan); strings.Contains(all, "Mark") {
			t.Errorf("the preview has the text: %s", all)
		}
		c.want(400, "POST", "erasures", `{"kind": "text", "text": "Mark", "except": ["Books"], "yes": true}`, "ends with a slash")
		c.want(400, "POST", "erasures", `{"kind": "page", "path": "Plan", "whole_words": true, "yes": true}`)
		c.eraseText("Mark")
		c.wantSource("Plan", "[erased]eting starts")
		c.want(404, "GET", "/-/files/lease.pdf", "")
	})
}

func TestNoNodeWidensAChoice(t *testing.T) {
	for name, except := range map[string][]string{"all paths": nil, "with an exception": {"Books/"}} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				m := newSplitMesh(t, 2)
				office := m.nodes[0]
				office.plantMark()
				awaitSameLogs(m.nodes...)
				laptop := m.restart(1, true)
				laptop.overwrite("Staff", servers("Markdown", "Mark has left Marketing", "end"))
				laptop.overwrite("Plan", "Marketing ends")
				laptop.overwrite("Books/Novels", "all by Mark Twain")
				laptop.create("Books/Letters", "to Mark Twain")
				laptop.want(201, "PUT", "/-/files/late.pdf", taggedPDF)
				office.erase(api.EraseRequest{Kind: api.EraseText, Text: "Mark", WholeWords: true, SkipBinary: true, Except: except})
				m.restart(1, false)
				awaitErased("Mark has left", m.nodes...)

				office.wantSource("Staff", servers("Markdown", "[erased] has left Marketing", "end"))
				office.wantSource("Plan", "Marketing ends")
				office.want(200, "GET", "/-/files/lease.pdf", "", taggedPDF)
				office.want(200, "GET", "/-/files/late.pdf", "", taggedPDF)
				if except == nil {
					office.wantSource("Books/Letters", "to [erased] Twain")
					return
				}
				office.wantSource("Books/Novels", "all by Mark Twain")
				office.wantSource("Books/Letters", "to Mark Twain")
				office.want(200, "GET", "comments/Books/Novels", "", "read Mark")
				office.wantWithout("history/Books/Novels", "erased")
				office.await("erasures", `"review":[{"path":"Books/Letters"`)
				office.want(200, "GET", "erasures", "", `"late_copies":[{"path":"Staff"`)
				office.wantWithout("erasures", "Novels")
			})
		})
	}
}

func TestEraseFormAsksApart(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		admin := startAsOperator(t, Config{}).addUser("admin", api.RoleAdmin)
		admin.plantMark()
		form := url.Values{"kind": {"text"}, "text": {"Mark"}}
		send := func(status int, texts ...string) {
			t.Helper()
			preview := admin.want(status, "POST", "/-/erase", form.Encode(), texts...)
			form.Set("plan", regexp.MustCompile(`name="plan" value="(\w+)"`).FindStringSubmatch(preview)[1])
		}
		send(200, `name="words" value="keep" required>`, `name="binary" value="keep" required>`, "•••eting")
		form.Set("words", "keep")
		form.Set("binary", "keep")
		form.Set("except", "Books/Novels")
		send(409, "Check this new preview", `value="Books/Novels" checked`)
		admin.want(303, "POST", "/-/erase", form.Encode())
		admin.wantSource("Staff", servers("top", "[erased] has left Marketing", "end"))
		admin.wantSource("Books/Novels", "by Mark Twain")
		admin.want(200, "GET", "/-/files/lease.pdf", "", taggedPDF)
	})
}

// TestLateCopyInAnotherEscape: the laptop can learn the text only from an address.
func TestLateCopyInAnotherEscape(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		office := m.nodes[0]
		office.create("Links", "/cv/Zq%C3%BCxw")
		awaitSameLogs(m.nodes...)
		m.restart(1, true).create("Notes", "Zqüxw and Zq&uuml;xw")
		office.eraseText("Zqüxw")
		m.restart(1, false)
		awaitErased("Zqüxw", m.nodes...)
		office.wantSource("Notes", "[erased] and [erased]")
	})
}

func TestDeletedFolderKeepsItsCleanedPages(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		c := m.nodes[0]
		c.create("Net/Modem", "steps, "+leaked+" and zqsecond")
		c.create("Net/Switch", "other steps")
		c.comment("Net/Modem", "well done", "")
		question := c.want(200, "GET", "/Net?delete-folder", "")
		c.want(303, "POST", "/Net", "action=delete-folder&digest="+regexp.MustCompile(`name="digest" value="([^"]+)"`).FindStringSubmatch(question)[1])
		for _, text := range []string{leaked, "zqsecond"} {
			timing.Pause(2 * time.Minute)
			if plan := m.nodes[1].eraseText(text); !plan.Items[0].Restorable {
				t.Errorf("%+v", plan)
			}
			awaitErased(text, m.nodes...)
		}
		gone := c.send("GET", "/Net/Modem", "").Body.String()
		offer := c.want(200, "GET", "/Net?whole=1&"+regexp.MustCompile(`deleted-folder=\w+`).FindString(gone), "", "2 pages")
		c.want(303, "POST", "/Net", "action=restore-folder&rev="+regexp.MustCompile(`name="rev" value="(\w+)"`).FindStringSubmatch(offer)[1])
		c.wantSource("Net/Modem", "steps, [erased] and [erased]")
		c.wantSource("Net/Switch", "other steps")
		c.want(200, "GET", "comments/Net/Modem", "", "well done")
	})
}

func TestErasedRevisionGoesBackAcrossARename(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := startAsOperator(t, Config{})
		c.addUser("ann", api.RoleEditor)
		for from, status := range map[string]int{"Open": 200, "Closed": 404} {
			c.create(from, "good")
			c.overwrite(from, "bad")
			bad, to := c.head(from), from+" moved"
			c.rename(from, to)
			if from == "Closed" {
				c.restrict(from, "ann", "ann")
			}
			c.erase(api.EraseRequest{Kind: api.EraseRevision, Path: to, Revisions: []string{bad, c.head(url.PathEscape(to))}})
			c.want(status, "GET", "pages/"+url.PathEscape(to), "")
		}
		c.wantSource("Open%20moved", "good")
	})
}

func TestErasureGoesByLineage(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := startAsOperator(t, Config{})
		lease := decoded[struct{ Commit string }](t, c.want(201, "PUT", "/-/files/scan.txt", "lease")).Commit
		c.want(201, "POST", "move", `{"from": "-/files/scan.txt", "to": "-/files/lease.txt"}`)
		c.preview(api.EraseRequest{Kind: api.EraseFile, Path: "scan.txt"}, "other revisions of -/files/lease.txt")
		c.want(201, "PUT", "/-/files/scan.txt?base=current", leaked)
		c.want(200, "POST", "erasures", `{"kind": "file", "path": "scan.txt", "yes": true}`, `"revisions":1,`, "its revisions: "+lease[:10])
		awaitErased(leaked, c)
		c.want(200, "GET", "/-/files/scan.txt?rev="+lease, "", "lease")

		earlier := c.create("Person", "earlier")
		c.send("DELETE", "pages/Person?base=current", "")
		c.create("Draft", "later")
		c.rename("Draft", "Person")
		for _, status := range []int{200, 404} {
			c.want(status, "POST", "erasures", `{"kind": "page", "path": "Person", "yes": true}`, "stood at Person", earlier[:10])
			awaitErased(leaked, c)
		}
		c.erase(api.EraseRequest{Kind: api.EraseRevision, Path: "Person", Revisions: []string{earlier[:10]}})
	})
}

func TestResultNamesWhatStillHasTheText(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		office, branch := m.nodes[0], m.nodes[1]
		office.addUser("zora", api.RoleEditor)
		office.create("Both", "zora, or Zora")
		office.create("Clean", "zora")
		office.create("Notes", "text")
		office.comment("Notes", "ZORA", "")
		timing.Pause(time.Minute)
		w := branch.begin("Notes")
		w.write(0, "zora ")
		office.create("Unindexed", "**zo**ra")
		const request = `{"kind": "text", "text": "zora", "yes": true}`
		for _, status := range []int{200, 404} {
			office.want(status, "POST", "erasures", request, "of Both, Notes, Unindexed;", "their removal: zora")
			office.await("erasures", `"state":"done","unsaved":["Notes"]`)
		}
		w.command("save", "")
		awaitSameLogs(m.nodes...)
		office.eraseText("zora")
		awaitDiagnosis(t, office.node, "writing together", false)
	})
}

// everyPage is a wiki in which all links lead to pages.
type everyPage struct{ markdown.NamesOnly }

func (everyPage) Page() string { return "Page" }

func (everyPage) Resolve(target string, _ bool) (string, bool) { return target, true }

func (everyPage) Exists(string) bool { return true }

func (everyPage) File(string, bool) (name string, image, ok bool) { return "", false, false }

func (everyPage) Read(context.Context, string) (markdown.Source, error) {
	return markdown.Source{}, nil
}

// TestMarkIsNoSyntax compares the elements of each cleaned text with those that it had.
func TestMarkIsNoSyntax(t *testing.T) {
	renderer := markdown.New()
	element := regexp.MustCompile(`</?\w+`)
	structure := func(text []byte) string {
		doc, err := renderer.Render(t.Context(), text, everyPage{})
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(element.FindAllString(string(doc.HTML), -1))
	}
	p, _ := pattern.New("Zora")
	befores := []string{"", "a ", "- ", "> 1. ", "# ", "!", "[", "[a ", "[a]", "[a](", "[[a|", "[[a/", "**", "a**", "a_", "~~", "`", `\`, "a[^1]\n\n[^1]: "}
	afters := []string{"", ": no", "(a)", " (a)", "[a]", "]", "](a)", ")", "]]", "**", "**a", "_a", "~~a", "`", "\n\n[a]: /b"}
	for _, before := range befores {
		for _, after := range afters {
			text := []byte(before + "Zora" + after + "\n\nby Zora\n")
			if cleaned := p.Replace(text); structure(cleaned) != structure(text) {
				t.Errorf("%q has %s, and %q has %s", text, structure(text), cleaned, structure(cleaned))
			}
		}
	}
}

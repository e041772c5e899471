package node

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/coedit/coedittest"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/wiki/page"
)

// duplicate copies a text without words, because each word has one page. Both get a new one afterwards.
func (s *leakStep) duplicate() {
	original, to := pick(s.model, s.pages), s.freeName()
	files, err := s.site.store.Files(original.name+"/", "", 1)
	s.must(err)
	if len(s.pages) == 7 || len(files) > 0 {
		return
	}
	text := s.root.want(200, "GET", "/"+original.name+".md", "")
	s.root.overwrite(original.name, "template\n")
	form := formIn(s.root.want(200, "GET", "/"+original.name+"?duplicate", ""))
	form.Set("action", "duplicate")
	form.Set("to", to)
	form.Del("rule")
	if s.random.IntN(4) > 0 {
		form.Set("rule", "on")
	}
	w := s.send("POST", "/"+original.name, form.Encode())
	if w.Code == http.StatusConflict {
		s.said = notesIn(w.Body.String())
		form.Set("confirm", to)
		w = s.send("POST", "/"+original.name, form.Encode())
	}
	s.root.overwrite(original.name, text)
	s.rewrite(original, "")
	if w.Code < http.StatusBadRequest {
		s.addCopy(&leakPage{name: to, readers: original.readers})
	}
}

func (s *leakStep) addCopy(p *leakPage) {
	ofFolder := s.readersAt(s.site, url.QueryEscape("/"+page.Name(p.name).Folder()))
	isOccupied, err := s.site.store.Files(p.name+"/", "", 1)
	s.must(err)
	if more := without(s.readersAt(s.site, p.name), ofFolder); len(more) > 0 && len(isOccupied) == 0 {
		s.fail("%s read the copy %s, but not its folder", more, p.name)
	}
	p.word = s.newWord(p, false)
	s.pages, s.choseThePlace = append(s.pages, p), true
	s.root.overwrite(p.name, "secret "+p.word+"\n")
}

func (s *leakStep) browserOf(who string) coedittest.Browser {
	return s.site.as[who].browserOnLoopback(who)
}

// browserOnLoopback is for a test outside a bubble. name is what a visitor has typed.
func (c caller) browserOnLoopback(name string) coedittest.Browser {
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	return coedittest.Browser{Client: client, URL: "http://" + c.node.Addr().String(), Header: c.header, Name: name}
}

// beginWithSavedText sends the draft of an editor that was just opened. An empty one would conflict with an earlier
// session that lags behind the page.
func (s *leakStep) beginWithSavedText(ctx context.Context, name string) writer {
	browser := s.browserOf("root")
	text := s.root.want(200, "GET", "/"+name+".md", "")
	request := fields{"page": name, "base": []string{s.root.head(name)}, "text": text}
	seat, err := coedittest.Post[coedittest.Seat](ctx, browser, "sessions", request)
	return s.root.writer(browser.Sit(ctx, seat, err))
}

// renameInSession moves a page while it is written together, and goes on typing.
func (s *leakStep) renameInSession() {
	ctx, cancel := context.WithTimeout(s.t.Context(), timing.Patience)
	defer cancel()
	p, to, who := pick(s.model, s.pages), s.freeName(), pick(s.model, leakPeople[:5])
	from := p.name
	host := s.beginWithSavedText(ctx, from)
	defer host.Close()
	s.must(host.Await(ctx, func() bool { return strings.Contains(host.Text(), p.word) })) // an earlier session may lag
	other, err := s.browserOf(who).Join(ctx, from)
	if err == nil { // otherwise they may not write it
		defer other.Close()
	}
	if s.move(from, to) {
		p.name = to
	}
	word := s.newWord(p, false)
	s.log = append(s.log, "\troot types "+word+" beside "+who)
	s.must(host.Replace(ctx, strings.LastIndex(host.Text(), p.word), len(p.word), word))
	problem, err := host.Command(ctx, "save")
	s.log = append(s.log, "\tand saves: "+problem)
	s.must(err)
	if other != nil && strings.Contains(other.Text(), word) && !slices.Contains(s.readersAt(s.site, p.name), who) {
		s.fail("%s has lost %s, and still gets its keys", who, p.name)
	}
	if strings.Contains(s.root.want(200, "GET", "/"+p.name+".md", ""), word) {
		p.word = word
	} else if from != p.name && s.site.wiki.Pages.IsLive(page.Name(from)) {
		s.dropKeptEdit(from, p)
	}
}

// dropKeptEdit checks a save that has stayed under the old name, and ends that conflict: the model's pages have one name.
func (s *leakStep) dropKeptEdit(old string, p *leakPage) {
	if more := without(s.readersAt(s.site, old), s.readersAt(s.site, p.name)); len(more) > 0 {
		s.fail("the session of %s has saved at %s, which %s read", p.name, old, more)
	}
	s.mustCall("DELETE", "pages/"+old+"?base=current", nil)
}

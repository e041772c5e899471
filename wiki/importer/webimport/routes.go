package webimport

import (
	"context"
	_ "embed"
	"errors"
	"io"
	"net/http"
	"os/exec"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/route"
)

const address = "/-/admin/import"

//go:embed page.html
var pageHTML string

var renderPage = route.Template[view](pageHTML)

// view is what page.html shows.
type view struct {
	status
	Problem, Advice string // of Failure
	Most            string // how large a file may be
	LacksPandoc     bool
	Encodings       []zipEncoding // to choose from; only after an archive has been refused for its names
}

// zipEncoding is a code page in which Windows writes the names in zip archives.
type zipEncoding struct {
	Label   string
	Writing string // what is written in it, in the reader's language
}

func zipEncodings(lang i18n.Language) []zipEncoding {
	return []zipEncoding{
		{"cp850", lang.T("Western European")},
		{"cp437", lang.T("US English")},
		{"cp852", lang.T("Central European")},
		{"cp866", lang.T("Cyrillic")},
		{"gbk", lang.T("Simplified Chinese")},
		{"big5", lang.T("Traditional Chinese")},
		{"shift_jis", lang.T("Japanese")},
		{"euc-kr", lang.T("Korean")},
	}
}

// Routes returns the page, its forms, and what the importer asks about rules.
func (s *Service) Routes() []route.Route {
	return []route.Route{{
		Method: http.MethodGet, Path: address, Permission: authz.Admin, Summary: "Shows the form for an import, or how far that is.",
		Handler: route.HTML(s.page),
	}, {
		Method: http.MethodPost, Path: address, Permission: authz.Admin, Summary: "Starts or cancels the import of an upload.",
		Handler: route.Handler{Serve: s.act, Request: route.FormBody()},
	}, {
		Method: http.MethodPost, Path: address + "/upload", Permission: authz.Admin, Summary: "Takes a file, and prepares the preview of its import.",
		Handler: route.Handler{Serve: s.take, Request: route.Media("multipart/form-data")},
	}, s.rulesRoute()}
}

func (s *Service) page(c route.Call) (route.Page, error) {
	if s.cfg.Off {
		return route.Page{}, errOff
	}
	lang := c.Language()
	_, err := exec.LookPath("pandoc")
	v := view{status: s.current(), Most: words.Size(uint64(maxUpload)), LacksPandoc: err != nil}
	if refusal, ok := errors.AsType[*api.Error](v.Failure); ok {
		v.Problem, v.Advice = lang.Translate(refusal.Detail), lang.Translate(refusal.Next)
	} else if v.Failure != nil {
		v.Problem = v.Failure.Error()
	}
	if errors.Is(v.Failure, errNames) {
		v.Encodings = zipEncodings(lang)
	}
	c.NoStore()
	body, err := renderPage(lang, v)
	return route.Page{Title: lang.T("Import"), Body: body}, err
}

func (s *Service) take(c route.Call) error {
	err := s.begin(c)
	// A browser shows no response before it has sent everything.
	_, _ = io.Copy(io.Discard, io.LimitReader(c.R.Body, 2*maxUpload))
	if err == nil {
		c.Redirect(address)
	}
	return err
}

// begin stores an upload, and starts the work on it.
func (s *Service) begin(c route.Call) error {
	job, approved, err := s.claim()
	if err != nil {
		return err
	}
	u, err := s.receive(job, c.R)
	if err != nil {
		s.finish(nil, err)
		return err
	}
	u.Author = c.Principal().Name
	s.update(func(now *status) { now.Phase, now.upload = checking, u })
	started := s.jobs.Go(func(context.Context) { s.finish(s.work(job, u, approved)) })
	if !started {
		s.finish(nil, errCancelled)
	}
	return nil
}

func (s *Service) act(c route.Call) error {
	form, err := c.Form()
	if err != nil {
		return err
	}
	if form.Has("cancel") {
		s.stop(form.Get("cancel"))
	} else if err := s.approve(c.Context(), form.Get("start"), c.Principal()); err != nil {
		return err
	}
	c.Redirect(address)
	return nil
}

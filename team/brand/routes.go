package brand

import (
	"bytes"
	_ "embed"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

const logoPath, pagePath = "/-/logo", "/-/admin/brand"

// The bounds of a form, besides its picture.
const maxFields, maxFieldBytes = 20, 64 << 10

//go:embed page.html
var pageHTML string

var renderPage = route.Template[view](pageHTML)

// view is what page.html shows.
type view struct {
	Config
	Name, Logo string
	Saved      bool
	Problem    *api.Error
}

// Routes returns the logo, the web app manifest, and the screen on which admins change name and logo.
func (s *Service) Routes() []route.Route {
	return []route.Route{{
		Method: "GET", Path: logoPath, Permission: authz.Public, Summary: "Serves the logo of the wiki.",
		Handler: route.Handler{Serve: s.serveLogo, Response: route.Media(typePNG, typeSVG)},
	}, {
		Method: "GET", Path: manifestPath, Permission: authz.Public, Summary: "Describes the wiki to a browser that installs it as an app.",
		Handler: route.Handler{Serve: s.serveManifest, Response: route.Media(typeManifest)},
	}, {
		Method: "GET", Path: pagePath, Permission: authz.Admin, Summary: "Shows the name and the logo of the wiki.",
		Handler: route.Handler{Response: route.Media("text/html"), Serve: func(c route.Call) error {
			return s.show(c, http.StatusOK, view{Name: s.chosenName(), Saved: route.IsSet(c.Query("saved"))})
		}},
	}, {
		Method: "POST", Path: pagePath, Permission: authz.Admin, Summary: "Takes the name and the logo from a form.",
		Handler: route.Handler{Serve: s.save, Request: route.Media("multipart/form-data")},
	}}
}

// serveLogo lets no SVG run a script: pages show it as a picture, and opened by itself it is a download in a sandbox.
func (s *Service) serveLogo(c route.Call) error {
	r, err := s.logos.Get(key)
	if err != nil {
		return err
	}
	if !r.Value.isKnown() {
		return route.ErrNoPage
	}
	shown := r.Value
	if route.IsSet(c.Query("square")) {
		shown = shown.squared()
	}
	header := c.W.Header()
	header.Set("Content-Type", shown.Type)
	header.Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; img-src data:; sandbox")
	header.Set("Content-Disposition", "attachment")
	header.Set("Cache-Control", "no-cache")
	if c.Query("v") == versionOf(r.ID) {
		header.Set("Cache-Control", "private, max-age=31536000, immutable")
	}
	http.ServeContent(c.W, c.R, "", time.Time{}, bytes.NewReader(shown.Data))
	return nil
}

func (s *Service) show(c route.Call, status int, v view) error {
	v.Config, v.Logo = s.Config, s.Current().Logo
	body, err := renderPage(c.Language(), v)
	if err != nil {
		return err
	}
	c.NoStore()
	return c.Host.WritePage(c.W, c.R, route.Page{Title: c.Language().T("Name and logo"), Body: body, Status: status})
}

func (s *Service) save(c route.Call) error {
	form, err := s.ReadForm(c)
	if err != nil {
		return err
	}
	store, err := s.Prepare(form)
	if problem, refused := errors.AsType[*api.Error](err); refused {
		return s.show(c, problem.Status, view{Name: s.chosenName(), Problem: problem})
	}
	if err != nil {
		return err
	}
	if err := store(c.Context()); err != nil {
		return err
	}
	c.Redirect(pagePath + "?saved=1")
	return nil
}

// ReadForm is [route.Call.Form] for a form that may have a logo. The content of that file becomes its field's value.
func (*Service) ReadForm(c route.Call) (url.Values, error) {
	kind, params, err := mime.ParseMediaType(c.R.Header.Get("Content-Type"))
	if err != nil || kind != "multipart/form-data" {
		return c.Form()
	}
	body, err := c.BodyOr(maxUpload+maxFieldBytes, errLogo())
	if err != nil {
		return nil, err
	}
	form, err := readParts(multipart.NewReader(bytes.NewReader(body), params["boundary"]))
	if err != nil {
		return nil, api.BadRequest("form", "%v", err)
	}
	route.KeepForm(c.R, form)
	return form, nil
}

func readParts(parts *multipart.Reader) (url.Values, error) {
	form := url.Values{}
	for range maxFields {
		part, err := parts.NextPart()
		if err == io.EOF { // a wrapped one means that the form was cut off
			return form, nil
		}
		if err != nil {
			return nil, err
		}
		value, err := io.ReadAll(part)
		if err != nil {
			return nil, err
		}
		form.Add(part.FormName(), string(value))
	}
	return nil, multipart.ErrMessageTooLarge
}

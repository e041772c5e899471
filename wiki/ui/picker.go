// This file serves the screen in which people choose a page or folder for a form; see [route.Picker].

package ui

import (
	"cmp"
	_ "embed"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
)

// maxPlaces is how many entries of a folder, or matches, the screen has.
const maxPlaces = 50

//go:embed picker.html
var pickerHTML string

var renderPicker = route.Template[*screen](pickerHTML)

// screen lists one level of a folder, or what matches some words.
type screen struct {
	route.Picker
	Words  string
	Above  []place
	Here   *place // the folder; nil in a search
	Places []place
	Next   string // the address of further entries

	wiki *server.View
	form url.URL
	top  string // what the top of the wiki is called
}

// place is a page or folder.
type place struct {
	Value, Title, Note string
	Choose, Open       string // addresses
	Pages              int    // below it
	IsNew              bool
	IsLocked           bool // the reader may not put a page there
}

// PickerRoutes returns the route of the screen.
func PickerRoutes(whole *server.Server) []route.Route {
	return []route.Route{{
		Method: "GET", Path: route.PickerPath, Permission: authz.ReadSome, Limit: route.Costly,
		Summary: "Lets people choose a page or folder for a form.",
		Query:   []route.Param{route.String("in", "The folder that is listed."), route.String("q", "Words of a title or name.")},
		Handler: route.HTML(func(c route.Call) (route.Page, error) { return serve(whole.For(c.Principal()), c) }),
	}}
}

func serve(wiki *server.View, c route.Call) (route.Page, error) {
	lang, query := c.Language(), c.R.URL.Query()
	s := &screen{Picker: route.PickerIn(query), Words: strings.Trim(query.Get("q"), " /"), wiki: wiki, top: lang.T("The whole wiki")}
	form, err := url.Parse(s.Form)
	if err != nil {
		return route.Page{}, api.BadRequest("form", "%v", err)
	}
	s.form = *form
	if s.IsParent {
		s.top = lang.T("Top level")
	}
	if _, err := page.ParseName(s.In); err != nil {
		s.In = ""
	}
	remotepage.AwaitCatalog(wiki, c.W, c.R)
	if s.Words == "" {
		s.list(query.Get("from"))
	} else {
		s.find()
	}
	s.Places = slices.DeleteFunc(s.Places, s.isLeftOut)
	c.NoStore()
	body, err := renderPicker(lang, s)
	return route.Page{Title: lang.T("Choose a page or folder"), Body: body, Bare: query.Has("bare")}, err
}

func (s *screen) list(from string) {
	s.Here, s.Above = new(s.placeOf(s.In)), s.foldersOf(s.In)
	children, next := s.wiki.Catalog.Arranged(s.In, s.wiki.Order().Of(s.In), from, maxPlaces)
	uses := map[string]int{}
	for _, child := range children {
		p := s.placeOf(child.Path)
		uses[p.Title]++
		s.Places = append(s.Places, p)
	}
	for i, p := range s.Places {
		if uses[p.Title] > 1 {
			s.Places[i].Note = p.Value
		}
	}
	if next != "" {
		s.Next = s.Address() + "&from=" + url.QueryEscape(next)
	}
}

// find also offers the folders that match. The catalog suggests only pages, but those by their whole paths.
func (s *screen) find() {
	s.Above = append(s.foldersOf(s.In), s.placeOf(s.In))
	typed := strings.TrimPrefix(s.In+"/"+s.Words, "/")
	if s.exists(typed) {
		s.addMatch(s.placeOf(typed))
	}
	for _, match := range s.wiki.Catalog.Suggest(s.Words, maxPlaces) {
		for _, folder := range s.foldersOf(string(match.Name))[1:] {
			if strings.Contains(strings.ToLower(folder.Value+"\n"+folder.Title), strings.ToLower(s.Words)) {
				s.addMatch(folder)
			}
		}
		s.addMatch(s.placeOf(string(match.Name)))
	}
	if name, err := page.ParseName(typed); err == nil && s.IsParent && !s.exists(string(name)) {
		folder := s.placeOf(string(name))
		folder.IsNew, folder.Note = true, name.Folder()
		s.Places = append(s.Places, folder)
	}
}

func (s *screen) addMatch(p place) {
	if len(s.Places) == maxPlaces || slices.ContainsFunc(s.Places, func(other place) bool { return other.Value == p.Value }) {
		return
	}
	if p.Value != p.Title {
		p.Note = p.Value
	}
	s.Places = append(s.Places, p)
}

func (s *screen) exists(name string) bool {
	return s.wiki.Pages.Exists(name) || s.wiki.Catalog.Count(name) > 0
}

func (s *screen) isLeftOut(p place) bool {
	if p.IsLocked && p.Pages == 0 {
		return true
	}
	return s.Without != "" && strings.HasPrefix(p.Value+"/", s.Without+"/")
}

// foldersOf returns the places above a name, from the top of the wiki on.
func (s *screen) foldersOf(name string) (all []place) {
	for name != "" {
		name = page.Name(name).Folder()
		all = append(all, s.placeOf(name))
	}
	slices.Reverse(all)
	return all
}

func (s *screen) placeOf(name string) place {
	p := place{Value: "/", Title: s.top, Pages: s.wiki.Catalog.Count(name)}
	if name != "" {
		p.Value, p.Title = name, cmp.Or(s.wiki.Catalog.Heading(page.Name(name)), path.Base(name))
	}
	p.IsLocked = s.IsParent && s.wiki.Principal.Accounts && !s.wiki.Principal.CanWrite(name)
	inside := s.Picker
	inside.In = name
	p.Open = inside.Address()
	filled, fields := s.form, s.form.Query()
	fields.Set(s.Field, p.Value)
	filled.RawQuery = fields.Encode()
	p.Choose = filled.String()
	return p
}

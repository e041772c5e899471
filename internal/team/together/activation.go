package together

import (
	_ "embed"
	"errors"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/capability"
)

const activationPath = "/-/together"

//go:embed activation.html
var activationHTML string

var renderActivation = route.Template[api.Together](activationHTML)

func (s *Service) activationRoutes() []route.Route {
	return []route.Route{{
		Method: "GET", Path: route.V1 + "together", Permission: route.Admin, Summary: "Says whether people can write together.",
		Handler: route.Returns(s.activation),
	}, {
		Method: "PUT", Path: route.V1 + "together", Permission: route.Admin, Summary: "Lets people write together, on all nodes and for ever.",
		Handler: route.Returns(s.activate),
	}, {
		Method: "GET", Path: activationPath, Permission: route.Admin, Summary: "Offers to let people write together.",
		Handler: route.HTML(s.activationPage),
	}, {
		Method: "POST", Path: activationPath, Permission: route.Admin, Summary: "Lets people write together, from a form.",
		Handler: route.Handler{Serve: s.activateByForm, Request: route.FormBody()},
	}}
}

func (s *Service) activation(route.Call) (api.Together, error) {
	if s.cfg.Capabilities.Active(Capability) {
		return api.Together{Active: true}, nil
	}
	lacking, unheard, err := s.cfg.Capabilities.Lacking(Capability)
	return api.Together{HeldBackBy: append(lacking, unheard...)}, err
}

func (s *Service) activate(c route.Call) (api.Together, error) {
	err := s.cfg.Capabilities.Activate(c.Context(), Capability)
	if errors.Is(err, capability.ErrHeldBack) {
		now, _ := s.activation(c) // that has just worked
		return now, route.Refuse(http.StatusConflict, "held_back", "start them with this version of erwik, or forget them",
			"these nodes have not announced that people can write together there: %s", words.List(now.HeldBackBy))
	}
	if err != nil {
		return api.Together{}, err
	}
	return api.Together{Active: true}, s.board.markFormat()
}

func (s *Service) activationPage(c route.Call) (route.Page, error) {
	now, err := s.activation(c)
	if err != nil {
		return route.Page{}, err
	}
	c.NoStore()
	body, err := renderActivation(c.Language(), now)
	return route.Page{Title: c.Language().T("Writing together"), Body: body}, err
}

func (s *Service) activateByForm(c route.Call) error {
	if _, err := s.activate(c); err != nil {
		return err
	}
	c.Redirect(activationPath)
	return nil
}

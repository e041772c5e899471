package together

import (
	_ "embed"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/capability"
)

const activationPath = "/-/together"

//go:embed activation.html
var activationHTML string

var renderActivation = route.Template[api.Together](activationHTML)

func (s *Service) activationRoutes() []route.Route {
	return []route.Route{{
		Method: "GET", Path: route.V1 + "together", Permission: authz.Admin, Summary: "Says whether people can write together.",
		Handler: route.Returns(s.activation),
	}, {
		Method: "PUT", Path: route.V1 + "together", Permission: authz.Admin, Summary: "Lets people write together, on all nodes and for ever.",
		Handler: route.Returns(s.activate),
	}, {
		Method: "GET", Path: activationPath, Permission: authz.Admin, Summary: "Offers to let people write together.",
		Handler: route.HTML(s.activationPage),
	}, {
		Method: "POST", Path: activationPath, Permission: authz.Admin, Summary: "Lets people write together, from a form.",
		Handler: route.Handler{Serve: s.activateByForm, Request: route.FormBody()},
	}}
}

// isOn reports whether people can write together. In a new wiki, the first of them activates the capability.
func (s *Service) isOn() bool {
	return capability.Check(s.cfg.Capabilities, capability.Together, false) == nil
}

func (s *Service) activation(route.Call) (api.Together, error) {
	if s.isOn() {
		return api.Together{Active: true}, nil
	}
	lacking, unheard, err := s.cfg.Capabilities.Lacking(capability.Together)
	return api.Together{HeldBackBy: append(lacking, unheard...)}, err
}

func (s *Service) activate(c route.Call) (api.Together, error) {
	return api.Together{Active: true}, s.cfg.Capabilities.Activate(c.Context(), capability.Together, true)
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

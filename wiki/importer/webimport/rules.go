package webimport

import (
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/manifest"
)

// rulesRoute lets an export name its closed folders, and an import find out whether they have rules here. The commands
// call it too.
func (s *Service) rulesRoute() route.Route {
	return route.Route{
		Method: http.MethodGet, Path: route.V1 + "import/rules", Permission: authz.ReadSome, Limit: route.Costly,
		Summary: "Tells an export or import how closed the folders are that the caller may read.",
		Handler: route.Returns(func(c route.Call) (api.List[api.ReadRule], error) {
			c.NoStore()
			book, err := s.cfg.Rulebook(c.Principal())
			if err != nil {
				return api.List[api.ReadRule]{}, err
			}
			return api.List[api.ReadRule]{Items: manifest.ListRules(book)}, nil
		}),
	}
}

package runtime

import (
	"cmp"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// project names where the versions of a service come from, whatever their branch, tag or revision.
func (s *spec) project() string {
	if page, _, ok := s.page(); ok {
		return "wiki:" + page
	}
	if image, ok := s.image(); ok {
		image, _, _ = strings.Cut(image, "@")
		registry, name := path.Split(image)
		name, _, _ = strings.Cut(name, ":")
		return "image:" + registry + name
	}
	repository, ok := s.repository()
	if !ok {
		return s.From
	}
	address := repository.URL
	if !repository.Local() {
		address, _, _ = strings.Cut(repository.Public(), "#")
	}
	return strings.TrimSuffix(strings.TrimSuffix(address, "/"), ".git") + "#:" + repository.Dir
}

// projectIDs returns those of a git source, or else those that have come with the upload.
func (s *spec) projectIDs(ofUpload []string) []string {
	if repository, ok := s.repository(); ok {
		return []string{ProjectID(repository.URL, repository.Dir)}
	}
	return ofUpload
}

func readProjectIDs(c route.Call) ([]string, error) {
	ids := c.R.URL.Query()["project"]
	isMalformed := func(id string) bool { return len(id) != ProjectIDLength }
	if len(ids) > MaxProjectIDs || slices.ContainsFunc(ids, isMalformed) {
		return nil, api.BadRequest("project", "want at most %d IDs of %d bytes", MaxProjectIDs, ProjectIDLength)
	}
	return ids, nil
}

// refuseOtherProject keeps a name that was derived from a source from replacing a service with another source.
// Earlier releases have not recorded the path of an upload, so only its last part is compared.
func refuseOtherProject(current *version, o *order, reader authz.Principal) error {
	if current == nil {
		return nil
	}
	for _, id := range o.spec.projectIDs(o.projects) {
		if slices.Contains(current.Spec.projectIDs(current.Projects), id) {
			return nil
		}
	}
	samePath := current.Path == "" || current.Path == o.path
	if samePath && current.Spec.project() == o.spec.project() {
		return nil
	}
	source := cmp.Or(current.Path, current.describe(reader).From, "another source")
	return &api.Error{
		Status: http.StatusConflict, Code: "name_taken", Detail: i18n.Format("the service %s runs from %s", o.spec.Name, source),
		Next: i18n.Format("choose another name with --name, or replace that service with --name %s", o.spec.Name),
	}
}

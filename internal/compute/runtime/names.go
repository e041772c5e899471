package runtime

import (
	"cmp"
	"fmt"
	"net/http"
	"path"
	"strings"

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

// refuseOtherProject keeps a name that was derived from a source from replacing a service with another source.
// Earlier releases have not recorded the path of an upload, so only its last part is compared.
func refuseOtherProject(current *version, o *order, reader route.Principal) error {
	if current == nil {
		return nil
	}
	samePath := current.Path == "" || current.Path == o.path
	if samePath && current.Spec.project() == o.spec.project() {
		return nil
	}
	source := cmp.Or(current.Path, current.describe(reader).From, "another source")
	return refusal(http.StatusConflict, "name_taken", fmt.Sprintf("the service %s runs from %s", o.spec.Name, source),
		fmt.Sprintf("choose another name with --name, or replace that service with --name %s", o.spec.Name))
}

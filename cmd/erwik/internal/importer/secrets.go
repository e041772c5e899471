package importer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/secret"
)

// Secrets asks the node which files must stay out. A node of an earlier release names none, and neither does one
// that will refuse the import.
func (n *Remote) Secrets(ctx context.Context) (secret.Digests, error) {
	for _, client := range []*apiclient.Client{n.Operator, n.Editor} {
		response, _, err := apiclient.Get[api.ImportSecrets](ctx, client, "import/secrets", nil)
		refused := []int{http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound}
		if !slices.Contains(refused, statusOf(err)) {
			return response.Paths, err
		}
	}
	return nil, nil
}

// checkPlace refuses a file whose path makes it a secret.
func (f *sourceFolder) checkPlace(file string) error {
	var err error
	if f.tree != nil && f.tree.dir == "" {
		err = secret.CheckDataIn(f.tree.FS, file)
	} else {
		err = secret.CheckData(f.path, filepath.FromSlash(file))
	}
	if err == nil {
		err = f.secrets.Check(filepath.Join(f.path, filepath.FromSlash(file)))
	}
	if err != nil {
		return fmt.Errorf("skipped, because %w", err)
	}
	return nil
}

// refuseSecret turns the result of a check of content into a *refusal, unless reading has failed.
func refuseSecret(file string, err error) error {
	if _, found := errors.AsType[*secret.Error](err); found {
		return &refusal{file, fmt.Errorf("skipped, because %w", err)}
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", file, err)
	}
	return nil
}

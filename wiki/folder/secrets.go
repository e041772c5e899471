package folder

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/erwik/erwik/internal/secret"
)

// checkPlace refuses a file whose path makes it a secret. That holds in both directions: an editor of the wiki
// must not replace or delete the node's settings either.
func (f *Folder) checkPlace(c *compared) error {
	if !c.disk.there && !c.shown.live {
		return nil
	}
	err := f.checkPath(c.baseline.File)
	if err != nil && c.shown.live {
		return fmt.Errorf("%w; the wiki already has a file of this name, so replace the secret if that holds it", err)
	}
	return err
}

func (f *Folder) checkPath(file string) error {
	file = filepath.FromSlash(file)
	if err := secret.CheckData(f.cfg.Dir, file); err != nil {
		return err
	}
	return secret.Files(f.cfg.Secrets).Check(filepath.Join(f.cfg.Dir, file))
}

func isSecret(err error) bool {
	_, is := errors.AsType[*secret.Error](err)
	return is
}

package folder_test

import (
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
)

// claims stands for the mesh.
type claims struct {
	changed task.Signal

	mu          sync.Mutex
	own, others []api.Claim
	onRelease   func() // is called when the folder takes its last claim back
}

func (c *claims) Set(open []api.Claim) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.own) > 0 && len(open) == 0 && c.onRelease != nil {
		c.onRelease()
	}
	c.own = open
	return 0, nil
}

func (c *claims) Others() []api.Claim {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.others
}

func (c *claims) Changed() <-chan struct{} { return c.changed.Changed() }

// claim says that Bob has exactly these files open, in south.
func (c *claims) claim(files ...string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.others = api.Map(files, func(file string) api.Claim {
		return api.Claim{File: page.FilesFolder + file, Holder: "Bob; Jr.", Node: "south"}
	})
	c.changed.Notify()
}

// shareWithClaims syncs the attachment budget.
func shareWithClaims(t *testing.T) (*shared, *claims) {
	s, mesh := share(t, nil), &claims{}
	s.reopen(func(cfg *folder.Config) { cfg.Claims = mesh })
	s.save(budget, "first")
	s.must(os.Chmod(s.path(budget), 0o664))
	s.awaitAttachment(budget, "first")
	s.awaitRest()
	return s, mesh
}

func (s *shared) awaitClaims(mesh *claims, want ...string) {
	s.t.Helper()
	s.await("the claims of the folder", func() error {
		mesh.mu.Lock()
		defer mesh.mu.Unlock()
		if got := api.Map(mesh.own, func(c api.Claim) string { return c.Holder + ": " + c.File }); !slices.Equal(got, want) {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

func (s *shared) awaitMode(file string, want fs.FileMode) {
	s.t.Helper()
	s.await("the mode of "+file, func() error {
		info, err := os.Stat(s.path(file))
		if err == nil && info.Mode() != want {
			err = fmt.Errorf("got %v, want %v", info.Mode(), want)
		}
		return err
	})
}

const budgetLock = "Money/.~lock.Budget.xlsx#"

func (s *shared) awaitGuard() {
	s.t.Helper()
	s.awaitMode(budget, 0o444)
	s.await("the notice", func() error {
		got, err := os.ReadFile(s.path(budgetLock))
		if want := `Bob\; Jr.\, in south,`; err == nil && !strings.HasPrefix(string(got), want) {
			err = fmt.Errorf("got %q, want it to begin with %q", got, want)
		}
		return err
	})
}

func TestClaimLastsUntilItsSaveIsInTheWiki(t *testing.T) {
	t.Parallel()
	s, mesh := shareWithClaims(t)
	sizes := make(chan int64, 1)
	mesh.mu.Lock()
	mesh.onRelease = func() {
		if f, err := s.pages.File(budget); err == nil {
			sizes <- f.Shown.Manifest.Size
		}
	}
	mesh.mu.Unlock()
	s.write(budgetLock, lockText)
	s.awaitClaims(mesh, "Ann Lee: -/files/"+budget)
	s.write(budget, binary("the last save"))
	s.must(os.Remove(s.path(budgetLock)))
	s.awaitClaims(mesh)
	if got, want := <-sizes, int64(len(binary("the last save"))); got != want {
		t.Errorf("the claim has ended while the wiki had %d bytes, want %d", got, want)
	}
}

func TestClaimEndsWithTime(t *testing.T) {
	t.Parallel()
	s, mesh := shareWithClaims(t)
	s.close()
	s.write("Money/~$Budget.xlsx", "")
	s.open()
	s.awaitClaims(mesh, ": -/files/"+budget)
	s.age("Money/~$Budget.xlsx", 25*time.Hour)
	s.awaitClaims(mesh)
}

func TestClaimedFileIsReadOnly(t *testing.T) {
	t.Parallel()
	s, mesh := shareWithClaims(t)
	mesh.claim(budget)
	s.awaitGuard()
	s.upload(budget, "second")
	s.awaitFile(budget, binary("second"))
	s.awaitGuard()
	if got, want := s.sync.Status().Guarded, []string{budget}; !slices.Equal(got, want) {
		t.Errorf("got the guarded files %q, want %q", got, want)
	}
	s.awaitClaims(mesh) // the node's own lock file claims nothing
	mesh.claim()
	s.awaitMode(budget, 0o664)
	s.awaitEntries("Money/", budget+"=second")
}

func TestGuardEnds(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		do   func(s *shared, mesh *claims)
		file string
		mode fs.FileMode
	}{
		"at a stop": {func(s *shared, _ *claims) { s.close() }, budget, 0o664},
		"after a crash": {func(s *shared, mesh *claims) {
			s.must(s.sync.Crash())
			mesh.claim()
			s.open()
		}, budget, 0o664},
		"after a crash and a restore": {func(s *shared, mesh *claims) {
			s.must(s.sync.Crash())
			states, err := s.store.ReadState("folder-guards/")
			s.must(err)
			s.must(s.store.PutState(storage.State{Name: states[0].Name}))
			mesh.claim()
			s.open()
		}, budget, 0o664},
		"without undoing somebody's mode": {func(s *shared, mesh *claims) {
			s.must(s.sync.Crash())
			s.must(os.Chmod(s.path(budget), 0o400))
			mesh.claim()
			s.open()
		}, budget, 0o400},
		"after a rename in the folder": {func(s *shared, _ *claims) { s.must(os.Rename(s.path("Money"), s.path("Cash"))) }, "Cash/Budget.xlsx", 0o664},
		"after a rename in the wiki": {func(s *shared, _ *claims) {
			s.renameFile(budget, "Cash/Budget.xlsx", "moved from Money to Cash")
		}, "Cash/Budget.xlsx", 0o664},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, mesh := shareWithClaims(t)
			mesh.claim(budget)
			s.awaitGuard()
			c.do(s, mesh)
			dir, _, _ := strings.Cut(c.file, "/")
			s.awaitEntries(dir+"/", c.file+"=first")
			s.awaitMode(c.file, c.mode)
		})
	}
}

func TestOpenFileIsReadOnlyUnderItsNewName(t *testing.T) {
	t.Parallel()
	const renamed = "Cash/Budget.xlsx"
	s, mesh := shareWithClaims(t)
	s.write(budgetLock, lockText)
	s.awaitClaims(mesh, "Ann Lee: -/files/"+budget)
	s.renameFile(budget, renamed, "moved from Money to Cash")
	s.awaitFile(renamed, binary("first"))
	s.awaitMode(renamed, 0o444)
	s.awaitMode(budget, 0o664)
	s.must(os.Remove(s.path(budgetLock)))
	s.awaitEntries("Cash/", renamed+"=first")
	s.awaitMode(renamed, 0o664)
}

func TestFileThatIsOpenHereStaysWritable(t *testing.T) {
	t.Parallel()
	s, mesh := shareWithClaims(t)
	mesh.claim(budget)
	s.awaitGuard()
	s.write(budgetLock, lockText) // as LibreOffice does if its user insists
	s.awaitMode(budget, 0o664)
	s.awaitClaims(mesh, "Ann Lee: -/files/"+budget)
	s.awaitEntries("Money/", budgetLock+"="+lockText, budget+"=first")
}

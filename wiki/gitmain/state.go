package gitmain

import (
	"cmp"
	"errors"

	"github.com/erwik/erwik/internal/diskspace/missing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/githttp"
)

// State says where main stands.
type State struct {
	Decisions uint64       // the number of the last one
	Tip       storage.Hash // zero if main is empty, or away after an erasure
	// Deferred means that this node has not built main, or has paused that for lack of space. Tip is then the result
	// that the last decision names, and zero if it names none.
	Deferred bool
}

// State returns where main stands, without building it. An error says why git is not served.
func (m *Main) State() (State, error) {
	unbuilt := m.builder.isDeferred() || m.builder.lacksSpace.Load() && m.isFarBehind() // before Repo, which a build replaces
	repo, unserved := m.Repo()
	if unbuilt || m.cfg.Shortage() != nil {
		number, result, err := m.decisions.last()
		return State{Decisions: number, Tip: result, Deferred: true}, cmp.Or(unserved, err)
	}
	if errors.Is(unserved, errRewriting) {
		return State{Decisions: m.Decisions()}, unserved
	}
	tip, _ := repo.Tip()
	return State{Decisions: m.Decisions(), Tip: tip}, unserved
}

// Progress tells a git client how far [Main.Build] is.
func (m *Main) Progress() githttp.Progress {
	applied := m.Decisions()
	last, result, err := m.decisions.last()
	if err != nil || last <= applied { // the build reports the error
		return githttp.Progress{Done: applied, Total: applied}
	}
	p := githttp.Progress{Done: applied, Total: last}
	hasAll := m.cfg.Copying() == nil && !missing.AnySmall(m.cfg.Store)
	if hasAll && m.builder.isApplying() && !m.builder.incomplete.Load() && !m.builder.lacksSpace.Load() {
		p.Tip = result
	}
	return p
}

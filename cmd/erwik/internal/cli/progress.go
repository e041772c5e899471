package cli

import (
	"time"

	"github.com/schollz/progressbar/v3"
)

// progress returns a progress bar with the label what, which counts to total in the given unit. The bar prints nothing
// unless standard error is a terminal.
func (env *Env) progress(total int, what, unit string) *progressbar.ProgressBar {
	if !IsTerminal(env.Stderr) {
		return progressbar.DefaultSilent(int64(total))
	}
	return progressbar.NewOptions(total, progressbar.OptionSetWriter(Verbatim(env.Stderr)), progressbar.OptionSetDescription(what),
		progressbar.OptionShowCount(), progressbar.OptionShowIts(), progressbar.OptionSetItsString(unit),
		progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish())
}

// StageBar shows the progress of work that has several stages, such as an import, as one bar for the current stage. It
// prints nothing unless standard error is a terminal.
type StageBar struct {
	env   *Env
	stage string
	bar   *progressbar.ProgressBar
}

// NewStageBar returns a progress bar for work in several stages. It stays invisible until its first Set.
func (env *Env) NewStageBar() *StageBar { return &StageBar{env: env} }

// Set shows that done of total items of stage are finished. If stage differs from the last call's, a new bar replaces
// the old one.
func (s *StageBar) Set(stage string, done, total int) {
	if s.bar == nil || stage != s.stage || s.bar.IsFinished() {
		s.Finish()
		s.stage, s.bar = stage, s.env.progress(total, stage, "items")
	}
	s.bar.Set(done)
}

// Finish removes the bar from the terminal, so that the command can print. It may be called repeatedly, and a later Set
// shows a new bar.
func (s *StageBar) Finish() {
	if s.bar != nil {
		s.bar.Finish()
		s.bar = nil
	}
}

// ByteProgress returns a progress bar with the label what, which counts the bytes that are written to it. total is
// their expected number, or -1 if that is unknown. The bar prints nothing unless standard error is a terminal.
func (env *Env) ByteProgress(total int64, what string) *progressbar.ProgressBar {
	if !IsTerminal(env.Stderr) {
		return progressbar.DefaultSilent(total)
	}
	return progressbar.NewOptions64(total, progressbar.OptionSetWriter(Verbatim(env.Stderr)), progressbar.OptionSetDescription(what),
		progressbar.OptionShowBytes(true), progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish())
}

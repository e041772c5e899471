package cli

import (
	"time"

	"github.com/schollz/progressbar/v3"
)

// progress returns a progress bar that counts up to total in the given unit; the what argument is its label. The bar
// prints nothing unless standard error is a terminal.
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

// Set updates the bar to show done/total items for the named stage of the work. It starts a new bar if the stage has
// changed or the previous bar is complete.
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

// ByteProgress returns a progress bar that counts the bytes written to it. The what argument is its label, and total is
// the expected size, or -1 if that is unknown. The bar prints nothing unless standard error is a terminal.
func (env *Env) ByteProgress(total int64, what string) *progressbar.ProgressBar {
	if !IsTerminal(env.Stderr) {
		return progressbar.DefaultSilent(total)
	}
	return progressbar.NewOptions64(total, progressbar.OptionSetWriter(Verbatim(env.Stderr)), progressbar.OptionSetDescription(what),
		progressbar.OptionShowBytes(true), progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish())
}

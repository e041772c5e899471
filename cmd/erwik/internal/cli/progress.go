package cli

import (
	"time"

	"github.com/schollz/progressbar/v3"
)

// progress shows a progress bar on a terminal.
func (env *Env) progress(total int, what, unit string) *progressbar.ProgressBar {
	if !IsTerminal(env.Stderr) {
		return progressbar.DefaultSilent(int64(total))
	}
	return progressbar.NewOptions(total, progressbar.OptionSetWriter(Verbatim(env.Stderr)), progressbar.OptionSetDescription(what),
		progressbar.OptionShowCount(), progressbar.OptionShowIts(), progressbar.OptionSetItsString(unit),
		progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish())
}

// stageBar shows the progress of one stage after another.
type stageBar struct {
	env   *Env
	stage string
	bar   *progressbar.ProgressBar
}

func (env *Env) NewStageBar() *stageBar { return &stageBar{env: env} }

func (s *stageBar) Set(stage string, done, total int) {
	if s.bar == nil || stage != s.stage || s.bar.IsFinished() {
		s.Finish()
		s.stage, s.bar = stage, s.env.progress(total, stage, "items")
	}
	s.bar.Set(done)
}

func (s *stageBar) Finish() {
	if s.bar != nil {
		s.bar.Finish()
		s.bar = nil
	}
}

// ByteProgress shows a progress bar on a terminal. total is -1 if it is unknown.
func (env *Env) ByteProgress(total int64, what string) *progressbar.ProgressBar {
	if !IsTerminal(env.Stderr) {
		return progressbar.DefaultSilent(total)
	}
	return progressbar.NewOptions64(total, progressbar.OptionSetWriter(Verbatim(env.Stderr)), progressbar.OptionSetDescription(what),
		progressbar.OptionShowBytes(true), progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish())
}

package main

import (
	"time"

	"github.com/schollz/progressbar/v3"
)

// progress shows a progress bar on a terminal.
func (a *app) progress(total int, what, unit string) *progressbar.ProgressBar {
	if !terminal(a.stderr) {
		return progressbar.DefaultSilent(int64(total))
	}
	return progressbar.NewOptions(total, progressbar.OptionSetWriter(verbatim(a.stderr)), progressbar.OptionSetDescription(what),
		progressbar.OptionShowCount(), progressbar.OptionShowIts(), progressbar.OptionSetItsString(unit),
		progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish())
}

// stageBar shows the progress of one stage after another.
type stageBar struct {
	app   *app
	stage string
	bar   *progressbar.ProgressBar
}

func (a *app) newStageBar() *stageBar { return &stageBar{app: a} }

func (s *stageBar) set(stage string, done, total int) {
	if s.bar == nil || stage != s.stage || s.bar.IsFinished() {
		s.finish()
		s.stage, s.bar = stage, s.app.progress(total, stage, "items")
	}
	s.bar.Set(done)
}

func (s *stageBar) finish() {
	if s.bar != nil {
		s.bar.Finish()
		s.bar = nil
	}
}

package driver

import (
	"context"
	"errors"
	"time"

	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/engine"
)

// pauseTime bounds the time that a guest takes to come to rest, or to go on.
const pauseTime = 30 * time.Second

// Pause returns when no process of a guest runs. Resume must follow, also after an error.
func (g *Guest) Pause(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, pauseTime)
	defer cancel()
	if g.containers != nil {
		return g.docker(ctx, "pause")
	}
	p, ok := g.runner.(*child.Process)
	if !ok || g.commands == nil {
		return errors.ErrUnsupported
	}
	err := p.Pause(ctx)
	if err == nil {
		g.releaseLinks, err = g.commands.WriteBack(ctx)
	}
	return err
}

// Resume ends a pause.
func (g *Guest) Resume() error {
	ctx, cancel := context.WithTimeout(context.Background(), pauseTime)
	defer cancel()
	if g.containers != nil {
		return g.docker(ctx, "unpause")
	}
	if p, ok := g.runner.(*child.Process); ok {
		p.Resume()
	}
	if release := g.releaseLinks; release != nil {
		g.releaseLinks = nil
		return release()
	}
	return nil
}

func (g *Guest) docker(ctx context.Context, verb string) error {
	_, err := engine.Do(ctx, append([]string{verb}, g.containers...)...)
	return err
}

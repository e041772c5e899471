//go:build linux

package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/erwik/erwik/integration/internal/wan"
)

// The hosts of a join.
const (
	thinHolder = iota // the founder
	fastHolder
	newcomer
)

func (b *internetBench) joins() error {
	if err := b.prepareHolders(); err != nil {
		return err
	}
	return b.inTurn(func(path wan.Path) ([]row, error) {
		fast, err := b.joinBy(fastHolder, path, time.Minute) // a slower one would excuse any other
		if err != nil {
			return nil, err
		}
		if fast.isCutOff {
			return nil, errors.New(label("the join by the fast neighbor was cut off", path))
		}
		thin, err := b.joinBy(thinHolder, path, patienceFor(fast.took))
		if err != nil {
			return nil, err
		}
		return []row{thin.row(label("a new node joins by a neighbor with 512 kbit/s", path), "by a fast one", fast.took, atMost(2))}, nil
	})
}

func (b *internetBench) prepared(h *host) string { return filepath.Join(b.dir, "holder-"+h.name) }

// prepareHolders makes the data directories of two nodes with a history. Each join begins with copies of them.
func (b *internetBench) prepareHolders() error {
	bundle, _, err := b.historySource()
	if err != nil {
		return err
	}
	first, second, remove, err := b.newPair(wan.Ordinary(0))
	if err != nil {
		return err
	}
	defer remove()
	ctx, cancel := context.WithTimeout(context.Background(), setupTime)
	defer cancel()
	if err := b.importAt(ctx, first, bundle); err != nil {
		return err
	}
	if err := awaitSetup(second.equals(first)); err != nil {
		return err
	}
	group{first.server, second.server}.rest()
	second.server.stop()
	first.server.stop()
	return errors.Join(os.Rename(first.dir, b.prepared(first)), os.Rename(second.dir, b.prepared(second)))
}

func (b *internetBench) joinBy(sponsor int, path wan.Path, patience time.Duration) (lap, error) {
	thin := path
	thin.Rate = 512 * wan.Kbit
	hosts, remove, err := b.newHosts(thin, path, path)
	if err != nil {
		return lap{}, err
	}
	defer remove()
	for _, h := range hosts[:newcomer] {
		if err := run("cp", "-a", b.prepared(h), h.dir); err != nil {
			return lap{}, err
		}
	}
	if err := b.link(hosts[thinHolder], hosts[fastHolder]); err != nil {
		return lap{}, err
	}
	group{hosts[fastHolder].server, hosts[thinHolder].server}.rest()
	return clock(patience, func(ctx context.Context) error {
		if err := b.serve(hosts[newcomer], "--join", hosts[sponsor].ip+nodePort); err != nil {
			return err
		}
		return poll(ctx, hosts[newcomer].equals(hosts[sponsor]))
	})
}

//go:build linux

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// commitsOfClone are pushed and fetched one by one. That takes milliseconds, so a single time is mostly noise.
const commitsOfClone = 7

// git compares a node as a git remote with git's own server, on the same history.
func (b *bench) git() error {
	_, repository, err := b.historySource()
	if err != nil {
		return err
	}
	if err := run("git", "-C", repository, "config", "http.receivepack", "true"); err != nil {
		return err
	}
	node, err := b.node("git-remote")
	if err != nil {
		return err
	}
	defer node.stop()
	backend, err := b.limitOf("git", filepath.Dir(repository))
	if err != nil {
		return err
	}
	defer backend.stop()
	remotes := [2]string{"/wiki.git", "/" + filepath.Base(repository)}
	var ways [2]*proxy
	for i, server := range []*process{node, backend} {
		if ways[i], err = newProxy(); err != nil {
			return err
		}
		defer ways[i].close()
		ways[i].to(server.address)
		remotes[i] = "http://" + ways[i].address() + remotes[i]
	}
	if err := b.awaitPush(repository, remotes[0]); err != nil {
		return err
	}
	var clones, fetches, pushes [2][]time.Duration
	var bytes [2]float64
	took := func(all *[]time.Duration, args ...string) error {
		begin := time.Now()
		err := run("git", args...)
		*all = append(*all, time.Since(begin))
		return err
	}
	for round := range b.rounds {
		for i, remote := range remotes {
			clone := filepath.Join(b.dir, fmt.Sprint("remote-", i, "-", round))
			ways[i].reset()
			if err := took(&clones[i], "clone", "-q", remote, clone); err != nil {
				return err
			}
			bytes[i] = float64(ways[i].count())
			other := clone + "-other"
			if err := run("git", "clone", "-q", clone, other); err != nil {
				return err
			}
			for commit := range commitsOfClone {
				if err := commitPage(clone, fmt.Sprint("New-", round, "-", commit, ".md")); err != nil {
					return err
				}
				if err := took(&pushes[i], "-C", clone, "push", "-q", "origin", "HEAD:main"); err != nil {
					return err
				}
				if err := took(&fetches[i], "-C", other, "fetch", "-q", remote, "main:fetched"); err != nil {
					return err
				}
			}
			os.RemoveAll(clone)
			os.RemoveAll(other)
		}
	}
	for _, f := range []struct {
		what  string
		times [2][]time.Duration
		bar   float64
	}{{"git clone", clones, 1.5}, {"git fetch of a commit", fetches, 1}, {"git push of a commit", pushes, 1}} {
		fmt.Println(f.what, "took", f.times[0], "and with git http-backend", f.times[1])
		ours, theirs := median(f.times[0]), median(f.times[1])
		b.add(row{f.what, ms(ours), "ms", "git http-backend", ms(theirs), atMost(f.bar)})
	}
	b.add(row{"git clone, traffic", bytes[0] / 1e6, "MB", "git http-backend", bytes[1] / 1e6, atMost(1.2)})
	return nil
}

func commitPage(clone, file string) error {
	if err := os.WriteFile(filepath.Join(clone, file), []byte("new\n"), 0o600); err != nil {
		return err
	}
	if err := run("git", "-C", clone, "add", file); err != nil {
		return err
	}
	return run("git", "-C", clone, "-c", "user.name=a", "-c", "user.email=a@b", "commit", "-q", "-m", "new")
}

// awaitPush pushes a history, once the node can decide about it.
func (b *bench) awaitPush(repository, remote string) error {
	for end := time.Now().Add(time.Minute); ; time.Sleep(time.Second) {
		out, err := exec.Command("git", "-C", repository, "push", "-q", remote, "main").CombinedOutput()
		if err == nil || time.Now().After(end) || !strings.Contains(string(out), "has to wait") {
			if err != nil {
				err = fmt.Errorf("push the history: %w: %s", err, out)
			}
			return err
		}
	}
}

//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"time"
)

const eraseMethod = "One node has imported the history. A client saves a new page every 5 ms: first for 10 s, then from " +
	"the start of `erwik erase revision`, for the first revision of an old page, until git is served again and the erasure is done."

const (
	eraseSaveEvery = 5 * time.Millisecond
	eraseUsualTime = 10 * time.Second
	eraseLookEvery = 250 * time.Millisecond
	eraseLimit     = 5 * time.Minute
)

// eraseBench measures the erasure of one revision on a node.
type eraseBench struct {
	*bench
	server *process
	saves  requests
}

func (b *bench) erase() error {
	bundle, _, err := b.historySource()
	if err != nil {
		return err
	}
	node, err := b.node("erase")
	if err != nil {
		return err
	}
	defer node.stop()
	e := eraseBench{b, node, putDistinct("erase")}
	if _, err := e.command("import", bundle); err != nil {
		return err
	}
	if err := run("git", "ls-remote", "http://"+node.address+"/wiki.git"); err != nil { // waits for main
		return err
	}
	node.rest()
	return e.measure()
}

func (e eraseBench) measure() error {
	page := "f0/page-0"
	if e.corpus != "" {
		page = "pages/common/tar"
	}
	revision, err := e.firstRevision(page)
	if err != nil {
		return err
	}
	usual, err := e.savesDuring(func() error {
		time.Sleep(eraseUsualTime)
		return nil
	})
	if err != nil {
		return err
	}
	var away, done time.Duration
	during, err := e.savesDuring(func() (err error) {
		away, done, err = e.eraseRevision(page, revision)
		return err
	})
	if err != nil {
		return err
	}
	e.add(row{"saves during an erasure, 99th percentile", ms(during), "ms", "before it", ms(usual), atMost(7).inPlaceOf("≤ 3")})
	e.add(row{work: "main is away after an erasure", figure: away.Seconds(), unit: "s"})
	e.bar("an erasure is done after", done.Seconds(), 60, "s", false)
	return nil
}

func (e eraseBench) command(args ...string) ([]byte, error) {
	args = append(args, "--node", "http://"+e.server.address, "--data", filepath.Join(e.dir, "erase"))
	out, err := exec.Command(e.erwik, args...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("erwik %s: %w: %s", args[0], err, exit.Stderr)
	}
	return out, err
}

func (e eraseBench) firstRevision(page string) (string, error) {
	r, err := http.Get("http://" + e.server.address + "/-/api/v1/history/" + page + "?limit=500")
	if err != nil {
		return "", err
	}
	defer r.Body.Close()
	var history struct{ Items []struct{ Commit string } }
	if err := json.NewDecoder(r.Body).Decode(&history); err != nil {
		return "", err
	}
	if len(history.Items) < 2 {
		return "", fmt.Errorf("%s has no old revision: %s", page, r.Status)
	}
	return history.Items[len(history.Items)-1].Commit, nil
}

// savesDuring returns the 99th percentile of saves while work runs.
func (e eraseBench) savesDuring(work func() error) (time.Duration, error) {
	c, err := newClient(e.server.address)
	if err != nil {
		return 0, err
	}
	defer c.conn.Close()
	ended := make(chan error, 1)
	go func() { ended <- work() }()
	tick := time.NewTicker(eraseSaveEvery)
	defer tick.Stop()
	var times []time.Duration
	for {
		request, begin := e.saves(0, len(times), nil), time.Now()
		if status, err := c.do(request); err != nil || status/100 != 2 {
			return 0, errors.Join(fmt.Errorf("save: status %d: %.300s", status, c.body), err, <-ended)
		}
		times = append(times, time.Since(begin))
		select {
		case <-tick.C:
		case err := <-ended:
			slices.Sort(times)
			return times[len(times)*99/100], err
		}
	}
}

// eraseRevision returns how long after the start of the command main is back, and the erasure is done.
func (e eraseBench) eraseRevision(page, revision string) (back, done time.Duration, err error) {
	begin := time.Now()
	if _, err := e.command("erase", "revision", page, revision, "--yes"); err != nil {
		return 0, 0, err
	}
	for ; back == 0 || done == 0; time.Sleep(eraseLookEvery) {
		if time.Since(begin) > eraseLimit {
			return 0, 0, fmt.Errorf("main is back: %t, the erasure is done: %t: %w", back > 0, done > 0, context.DeadlineExceeded)
		}
		s, err := e.server.status()
		if err != nil {
			return 0, 0, err
		}
		if back == 0 && s.Main != "" {
			back = time.Since(begin)
		}
		if done > 0 {
			continue
		}
		isDone, err := e.isDone()
		if err != nil {
			return 0, 0, err
		}
		if isDone {
			done = time.Since(begin)
		}
	}
	return back, done, nil
}

func (e eraseBench) isDone() (bool, error) {
	out, err := e.command("erase", "ls", "--json")
	if err != nil {
		return false, err
	}
	var list []struct{ Done bool }
	err = json.Unmarshal(out, &list)
	return len(list) > 0 && list[0].Done, err
}

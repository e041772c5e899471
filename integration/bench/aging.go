//go:build linux

package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/erwik/erwik/internal/api"
)

const (
	youngAge, oldAge = 100, 10_000
	agingTurn        = 50 // operations in a row; fewer than an inbox holds
	agingTurns       = 6
	agingPages       = 20

	agingMethod = "The node's CPU time for one request. One node has served each kind of request 100 times, " +
		"and another 10,000 times.\nBoth then serve 300 more, in alternating turns of 50. " +
		"Each comment mentions the user who marks it as read, and objects have 65 KiB."
)

// aged is a node that is used in the same ways again and again.
type aged struct {
	*process
	admin, reader *operator
	unread        []string // IDs of comments
	objects       int
	spent         map[string]time.Duration // by kind of work
}

type agingWork struct {
	name string
	do   func(a *aged, i int)
}

func agingWorks() []agingWork {
	padding := strings.Repeat("x", 65<<10)
	return []agingWork{
		{"comment", (*aged).comment},
		{"read mark", func(a *aged, i int) { a.reader.send("POST", "inbox", fmt.Sprintf(`{"ids": [%q]}`, a.unread[i])) }},
		{"write of one key", func(a *aged, i int) { a.admin.send("PUT", "kv/keys/one", fmt.Sprint(i)) }},
		{"grant", func(a *aged, _ int) { a.admin.send("POST", "credit/grants", `{"account": "ann", "amount": 1}`) }},
		{"object", func(a *aged, _ int) {
			a.objects++
			a.admin.send("PUT", fmt.Sprint("kv/objects/", a.objects), fmt.Sprint(a.objects, padding))
		}},
	}
}

func (a *aged) comment(i int) {
	var c api.Comment
	response := a.admin.send("POST", fmt.Sprint("comments/P", i%agingPages), `{"text": "@ann, is this still true?"}`)
	if a.admin.err == nil {
		a.admin.err = json.Unmarshal(response, &c)
	}
	a.unread = append(a.unread, c.ID)
}

func (b *bench) aging() error {
	young, err := b.agedNode("young", youngAge)
	if err != nil {
		return err
	}
	defer young.stop()
	old, err := b.agedNode("old", oldAge)
	if err != nil {
		return err
	}
	defer old.stop()
	for range agingTurns {
		for _, a := range []*aged{young, old} {
			if err := a.turn(); err != nil {
				return err
			}
		}
	}
	for _, work := range agingWorks() {
		each := func(a *aged) float64 { return ms(a.spent[work.name]) / (agingTurns * agingTurn) }
		b.add(row{"the 10,000th " + work.name, each(old), "ms", "the 100th", each(young), atMost(2)})
	}
	return nil
}

// agedNode starts a node, and does each kind of work so many times.
func (b *bench) agedNode(name string, age int) (*aged, error) {
	p, err := b.node(name)
	if err != nil {
		return nil, err
	}
	a := &aged{process: p, admin: b.operatorOf(p, name), spent: map[string]time.Duration{}}
	err = a.prepare()
	for done := 0; done < age && err == nil; done += agingTurn {
		err = a.turn()
	}
	if err != nil {
		p.stop()
		return nil, err
	}
	clear(a.spent)
	return a, nil
}

func (a *aged) prepare() error {
	for i := range agingPages {
		a.admin.send("PUT", fmt.Sprint("pages/P", i), `{"text": "a page"}`)
	}
	a.admin.send("POST", "credit/enable", "")
	a.admin.send("POST", "users", `{"name": "ann", "role": "editor"}`)
	var token api.Token
	err := json.Unmarshal(a.admin.send("POST", "users/ann/tokens", "{}"), &token)
	a.reader = &operator{address: a.address, key: token.Secret}
	return cmp.Or(a.admin.err, err)
}

// turn does each kind of work several times, and checks that the marks have had their effect.
func (a *aged) turn() error {
	a.unread = nil
	for _, work := range agingWorks() {
		before, err := a.exactProcessor()
		if err != nil {
			return err
		}
		for i := range agingTurn {
			work.do(a, i)
		}
		after, err := a.exactProcessor()
		if err != nil {
			return err
		}
		a.spent[work.name] += after - before
	}
	var inbox api.Watches
	err := json.Unmarshal(a.reader.send("GET", "watches", ""), &inbox)
	if err == nil && inbox.Unread > 0 {
		err = fmt.Errorf("%d items are still unread", inbox.Unread)
	}
	return cmp.Or(a.admin.err, a.reader.err, err)
}

// exactProcessor reads the CPU clock of the process, as clock_getcpuclockid(3) names it.
func (p *process) exactProcessor() (time.Duration, error) {
	var now unix.Timespec
	err := unix.ClockGettime(int32(^p.cmd.Process.Pid<<3|2), &now)
	return time.Duration(now.Nano()), err
}

package join

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Before empty nodes found a wiki with one another, each asks all nodes of Config.Join whether they have one. For this
// survey, a host name with several addresses, such as a headless Service of Kubernetes, stands for all of them.

const (
	// surveyTime is how long after its start an empty node waits for the nodes that do not answer.
	surveyTime = 30 * time.Second
	// surveyDialTime bounds a lookup, and the connection to one of several addresses.
	surveyDialTime = 5 * time.Second
	// maxSurveyed bounds the addresses of one name that are asked.
	maxSurveyed = 64
)

var errNoWikiYet = errors.New("that node has no wiki either; the two found one when all other nodes have answered, or half a minute after their starts")

// surveying reports whether this node is empty, and still asks for a wiki before it would found one.
func (j *Joiner) surveying() bool {
	if time.Since(j.start) >= surveyTime || !j.awaitsWiki() {
		return false
	}
	m := &j.addresses
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.ContainsFunc(j.cfg.Join, func(address string) bool { return !slices.Contains(m.answered, address) })
}

// defersFounding reports whether a join must wait, because neither side has found the wiki, and one still asks for it.
func (j *Joiner) defersFounding(asked Message) bool {
	return asked.Seeking && j.seeksWiki() && (asked.Surveying || j.surveying())
}

// survey is Try for a node that is surveying.
func (j *Joiner) survey(a Attempt) error {
	var err error
	if all := j.addressesBehind(a); len(all) > 1 {
		err = j.askAll(all, a.Token)
	} else {
		err = j.Try(a)
	}
	if errors.Is(err, errNoWikiYet) || errors.Is(err, errOwnAddress) {
		m := &j.addresses
		m.mu.Lock()
		defer m.mu.Unlock()
		if !slices.Contains(m.answered, a.Address) {
			m.answered = append(m.answered, a.Address)
		}
	}
	return err
}

// addressesBehind resolves the host of an attempt. It keeps to one IP version, because a machine often has both.
func (j *Joiner) addressesBehind(a Attempt) (all []string) {
	host, port, err := net.SplitHostPort(a.Address)
	if err != nil || j.cfg.Lookup == nil || !a.Token.Node.IsZero() { // a token is for one node
		return nil
	}
	ctx, cancel := context.WithTimeout(j.life, surveyDialTime)
	defer cancel()
	found, _ := j.cfg.Lookup(ctx, "ip", host) // the dial of the name reports the error
	isV6 := func(ip netip.Addr) bool { return !ip.Unmap().Is4() }
	if v4 := slices.DeleteFunc(slices.Clone(found), isV6); len(v4) > 0 {
		found = v4
	}
	for _, ip := range found[:min(len(found), maxSurveyed)] {
		all = append(all, net.JoinHostPort(ip.Unmap().String(), port))
	}
	return all
}

// askAll joins the first of the nodes that has a wiki. It returns errNoWikiYet if all have answered that they have none.
func (j *Joiner) askAll(addresses []string, token Token) error {
	var (
		asking  sync.WaitGroup
		turn    sync.Mutex // one sponsor is enough, so the joins run one after another
		joined  atomic.Bool
		results = make([]error, len(addresses))
	)
	for i, address := range addresses {
		asking.Go(func() {
			dialing, cancel := context.WithTimeout(j.life, surveyDialTime)
			defer cancel()
			conn, peer, err := j.cfg.Node.DialJoin(dialing, address, token.Node)
			if err != nil {
				results[i] = err
				return
			}
			defer conn.Close()
			turn.Lock()
			defer turn.Unlock()
			if peer != j.self && !joined.Load() {
				err = j.askToJoin(j.life, conn, joinPeer{id: peer, address: address, secret: token.Secret})
				joined.Store(err == nil)
			}
			results[i] = err
		})
	}
	asking.Wait()
	if joined.Load() {
		return nil
	}
	for _, err := range results {
		if err != nil && !errors.Is(err, errNoWikiYet) {
			return err
		}
	}
	return errNoWikiYet
}

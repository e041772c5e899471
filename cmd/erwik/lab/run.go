// Package lab runs a mesh of whole nodes in one process, over links that can be throttled, delayed and cut.
// It needs no root, listens only on loopback, and deletes its data when it ends.
package lab

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/node"
)

// Options describe a run. Errors name the flags of erwik lab.
type Options struct {
	Nodes    int
	Throttle []string // such as e1-e3=2kbps or e1,e2-e3,e4=2kbps
	Delay    []string // round trips, such as e1-e3=150ms or e1,e2-e3,e4=150ms
	Sites    []string // such as e1,e2=town
	Saves    int
	Every    time.Duration
	Keep     bool // run on until the context ends
	JSON     bool // print only the saves, each as a line of JSON
	Out      io.Writer
	Node     node.Config // what all nodes share: Version, Logger and Fatal
}

// OptionError is a mistake in [Options].
type OptionError struct{ error }

func (o *Options) printf(format string, args ...any) {
	if !o.JSON {
		fmt.Fprintf(o.Out, format, args...)
	}
}

// Run starts the nodes and saves pages.
func Run(ctx context.Context, o *Options) (err error) {
	if o.Nodes < 2 || o.Nodes > maxLabNodes || o.Saves < 0 || o.Every < 0 {
		return OptionError{fmt.Errorf("--nodes is 2 to %d, --saves and --every are not negative", maxLabNodes)}
	}
	dir, err := os.MkdirTemp("", "erwik-lab-")
	if err != nil {
		return fmt.Errorf("create lab directory: %w", err)
	}
	l := newLab(dir, o.Nodes, o.Node)
	defer func() { err = errors.Join(err, l.close()) }()
	for _, t := range o.Throttle {
		link, rate, err := parseThrottle(t)
		if err != nil {
			return err
		}
		if err := l.throttle(link, rate); err != nil {
			return err
		}
	}
	for _, option := range o.Delay {
		if err := l.delay(option); err != nil {
			return err
		}
	}
	for _, site := range o.Sites {
		if err := l.stateSite(site); err != nil {
			return err
		}
	}
	closeControl, err := l.control()
	if err != nil {
		o.printf("other terminals cannot control this lab: %v\n", err)
	} else {
		defer closeControl()
	}
	joins, err := o.labUp(ctx, l)
	if err != nil {
		return err
	}
	if !o.JSON {
		l.printRoutes(o.Out, l.names[0])
	}
	report := &labReport{o: o, lab: l, events: joins}
	if err := report.run(ctx); err != nil {
		return err
	}
	if !o.Keep {
		o.printf("To see dead_neighbor and new routes, add --keep, and run in another terminal: erwik lab kill e2\n")
		return nil
	}
	o.printf("\nThe nodes keep running until Ctrl-C. From another terminal: erwik lab cut e1-e2, mend e1-e2, kill e2, start e2, list.\n")
	o.printf("To follow the events: erwik network events --format text --node http://%s\n", l.address(l.names[0]))
	o.printf("To deploy a service: erwik run SOURCE --data %s\n", words.Quote(filepath.Join(dir, l.names[0])))
	if !o.JSON {
		l.list(o.Out)
	}
	<-ctx.Done()
	return nil
}

// labUpTime bounds each wait at the start of the mesh. The handshake of a slow link takes 13 s.
const labUpTime = 2 * time.Minute

// labUp starts all nodes, and waits for all links. It returns the events in which the first node has reported the others.
func (o *Options) labUp(ctx context.Context, l *lab) (joins []labEvent, err error) {
	begin := time.Now()
	if err := o.start(ctx, l, 0); err != nil {
		return nil, err
	}
	seen, stop, err := l.watchNeighbors(ctx, l.names[0], events.TypeNewNeighbor)
	if err != nil {
		return nil, err
	}
	defer stop()
	showJoins := func() {
		for range len(seen) {
			e := <-seen
			joins = append(joins, e)
			o.printf("%s\n", e)
		}
	}
	for i := 1; i < len(l.names); i++ {
		if err := o.start(ctx, l, i); err != nil {
			return nil, err
		}
	}
	if len(o.Throttle) > 0 || len(o.Delay) > 0 {
		o.printf("waiting for the links; a slow one needs some seconds …\n")
	}
	err = awaitNothingMissing(ctx, func() string {
		showJoins()
		return l.missing()
	})
	if err != nil {
		return nil, err
	}
	took := time.Since(begin).Round(10 * time.Millisecond)
	poll(ctx, labPatience, func() bool { // the last event may still be on its way here
		showJoins()
		return len(joins) >= len(l.names)-1
	})
	if l.hasSites() {
		o.printf("all nodes reach each other after %s\n", took)
	} else {
		o.printf("all links are up after %s\n", took)
	}
	return joins, nil
}

// start starts node i, and prints its address.
func (o *Options) start(ctx context.Context, l *lab, i int) error {
	if i > 0 && l.hasSites() { // else the nodes of a far site would found a wiki of their own
		if err := awaitNothingMissing(ctx, l.get(l.sponsor(i)).missingJoin); err != nil {
			return err
		}
	}
	name := l.names[i]
	if err := l.start(name); err != nil {
		return err
	}
	o.printf("%s serves http://%s\n", name, l.address(name))
	return nil
}

// awaitNothingMissing waits until missing returns "".
func awaitNothingMissing(ctx context.Context, missing func() string) error {
	begin := time.Now()
	for what := missing(); what != ""; what = missing() {
		if time.Since(begin) > labUpTime {
			return fmt.Errorf("start mesh: not complete after %s: %s", labUpTime, what)
		}
		if !task.Sleep(ctx, 10*time.Millisecond) {
			return ctx.Err()
		}
	}
	return nil
}

// missingJoin says that the node has not joined yet, or returns "". A node that was killed is nil.
func (n *labNode) missingJoin() string {
	if n == nil || n.Member().Joined() {
		return ""
	}
	return n.Store().Name() + " has not joined"
}

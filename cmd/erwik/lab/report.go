package lab

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// labReport saves pages. It prints all that happens to the first, and of later ones what differs.
type labReport struct {
	o      *Options
	lab    *lab
	events []labEvent // of the start
	saves  []storage.Hash
	took   map[string][]time.Duration // node → time from the save to the copy
	ways   map[string]string          // node → how the previous save came
}

const (
	// labPatience bounds the wait for one save.
	labPatience = 3 * time.Second
	// linePatience does so if a line is throttled, which no relay avoids.
	linePatience = 45 * time.Second
	// patientRoundTrips of the longest delay are added to both: a first pull needs a connection and its handshake.
	patientRoundTrips = 10
	// labLate bounds the wait for late notices, after the first save and at the end.
	labLate = 15 * time.Second
	// labIdle bounds the wait for idle links before the first save.
	labIdle = 30 * time.Second
	// slowRoute is the cost in milliseconds from which a pull would outlast the patience.
	slowRoute = 500
	// briefAfter is how many saves are printed whatever their way.
	briefAfter = 2
)

func (r *labReport) run(ctx context.Context) error {
	r.took, r.ways = map[string][]time.Duration{}, map[string]string{}
	if r.o.Saves > 0 && !r.lab.isQuiet() {
		// A new link is busy with records and tests. A notice would wait behind them until nobody needs it, and never leave.
		r.o.printf("waiting until the slow link is idle …\n")
		poll(ctx, labIdle, r.lab.isQuiet)
	}
	tick := time.NewTimer(0)
	defer tick.Stop()
	for i := range r.o.Saves {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil
		}
		tick.Reset(r.o.Every)
		if i == briefAfter {
			r.o.printf("%s, shown only where the way changes …\n", words.Count(r.o.Saves-i, "more save"))
		}
		if err := r.save(ctx, i+1); err != nil {
			return err
		}
	}
	r.sum(ctx)
	return nil
}

// save saves the page of a scene on the first node, waits until all nodes have it, and prints its way.
func (r *labReport) save(ctx context.Context, scene int) error {
	name := r.lab.names[0]
	origin := r.lab.get(name)
	if origin == nil {
		return fmt.Errorf("save on %s: the node was killed", name)
	}
	s := labSave{Page: fmt.Sprintf("Scene-%d", scene), Saved: time.Now()}
	text := fmt.Sprintf("# Scene %d\n\nSaved on %s at %s.\n", scene, name, s.Saved.UTC().Format(time.RFC3339))
	if scene == 1 {
		s.Events, s.Routes = r.events, origin.Member().Topology().Routes()
		if !slices.ContainsFunc(s.Routes, func(r api.Route) bool { return r.Cost >= slowRoute }) {
			text += ballast()
		}
	}
	var err error
	if s.Commit, err = saveOn(ctx, r.lab.address(name), s.Page, text); err != nil {
		return err
	}
	answered := time.Since(s.Saved)
	poll(ctx, r.patience(), func() bool { return r.lab.allHave(s.Commit) })
	if scene == 1 {
		poll(ctx, labLate, func() bool { return r.lab.allNoticesArrived(s.Commit) })
	}
	r.collect(&s, origin)
	r.print(&s, scene, answered)
	return nil
}

// ballast returns text that does not fit into a notice, even if it is compressed. So the nodes must pull.
func ballast() string {
	var text strings.Builder
	text.WriteString("\nThese random lines make the page too long to travel inside its notice.\n\n")
	for text.Len() < 3*mesh.MaxContent {
		text.WriteString("    " + rand.Text() + "\n")
	}
	return text.String()
}

// patience bounds the wait for one save.
func (r *labReport) patience() time.Duration {
	patience := labPatience
	if len(r.lab.lines) > 0 {
		patience = linePatience
	}
	return patience + patientRoundTrips*r.lab.longestDelay()
}

// poll waits until done reports true, for at most a limit.
func poll(ctx context.Context, limit time.Duration, done func() bool) {
	end := time.Now().Add(limit)
	for !done() && time.Now().Before(end) {
		if !task.Sleep(ctx, 10*time.Millisecond) {
			return
		}
	}
}

// collect asks the nodes how a save has reached them.
func (r *labReport) collect(s *labSave, origin *labNode) {
	stored := s.Saved
	if story, found := origin.story(s.Commit); found {
		stored = story.Hops[0].At
	}
	for _, name := range r.lab.names[1:] {
		if story, found := r.lab.get(name).story(s.Commit); found {
			s.add(story, stored)
		}
	}
	for _, a := range s.Nodes {
		r.took[a.Node] = append(r.took[a.Node], duration(a.After))
	}
	r.saves = append(r.saves, s.Commit)
}

func (r *labReport) print(s *labSave, scene int, answered time.Duration) {
	if r.o.JSON {
		if text, err := json.Marshal(s); err == nil {
			fmt.Fprintf(r.o.Out, "%s\n", text)
		}
		return
	}
	var steps []step
	for _, a := range s.Nodes {
		if scene <= briefAfter || a.way() != r.ways[a.Node] {
			steps = append(steps, step{a.Node, a.After, a.way()})
		}
		r.ways[a.Node] = a.way()
	}
	if scene == 1 {
		steps = s.steps(r.lab.names)
		r.o.printf("\n")
	}
	lines := api.Map(byTime(steps), step.String)
	for _, name := range r.lab.names[1:] {
		if !slices.ContainsFunc(s.Nodes, func(a labArrival) bool { return a.Node == name }) {
			lines = append(lines, fmt.Sprintf("  %s  missing after %s", name, r.patience()))
			delete(r.ways, name)
		}
	}
	if len(lines) > 0 {
		r.o.printf("%s saved on %s, answered after %.1f ms\n%s\n", s.Page, r.lab.names[0], millis(answered), strings.Join(lines, "\n"))
	}
}

// sum waits for late notices, and prints the summary.
func (r *labReport) sum(ctx context.Context) {
	if len(r.saves) == 0 {
		return
	}
	discarded := func() (lines []string, total int) {
		for _, name := range r.lab.running() {
			from := map[string]int{}
			for _, commit := range r.saves {
				story, _ := r.lab.get(name).story(commit)
				for sender, times := range story.Discarded {
					from[sender] += times
					total += times
				}
			}
			senders := make([]string, 0, len(from))
			for sender, times := range from {
				senders = append(senders, words.Count(times, "late notice")+" of "+sender)
			}
			slices.Sort(senders)
			if len(senders) > 0 {
				lines = append(lines, fmt.Sprintf("%s discarded %s, because it already had these commits", name, strings.Join(senders, ", ")))
			}
		}
		return lines, total
	}
	slow := false
	for _, w := range r.lab.wires {
		slow = slow || w.speed() > 0 && !w.isCut()
	}
	if slow {
		r.o.printf("waiting for late notices on the slow link …\n")
	}
	task.Sleep(ctx, r.lab.longestDelay()) // notices may be under way
	_, last := discarded()
	quiet := time.Now()
	for end := time.Now().Add(labLate); slow && time.Now().Before(end) && time.Since(quiet) < labLate/3 && ctx.Err() == nil; {
		task.Sleep(ctx, 200*time.Millisecond)
		if _, now := discarded(); now != last {
			last, quiet = now, time.Now()
		}
	}
	lines, _ := discarded()
	r.o.printf("\n%s on %s:\n", words.Count(len(r.saves), "save"), r.lab.names[0])
	for _, name := range r.lab.names[1:] {
		took := r.took[name]
		mid := median(took)
		if len(took) == 0 {
			r.o.printf("  %s has none of them\n", name)
			continue
		}
		r.o.printf("  %s has %d, median %.1f ms, slowest %.1f ms\n", name, len(took), millis(mid), millis(took[len(took)-1]))
	}
	for _, line := range lines {
		r.o.printf("  %s\n", line)
	}
	for _, across := range r.lab.lines {
		r.o.printf("  %s\n", r.lab.describeLine(across))
	}
	for _, link := range r.lab.facts().Links {
		if link.Delay > 0 {
			r.o.printf("  the link %s: %s\n", link.Link, link.describe())
		}
	}
	digests := map[string][]string{}
	for _, name := range r.lab.running() {
		if n := r.lab.get(name); n != nil {
			d := n.Store().Stats().Digest.String()
			digests[d] = append(digests[d], name)
		}
	}
	if len(digests) == 1 {
		for d := range digests {
			r.o.printf("  all nodes have digest %s\n", d)
		}
	} else {
		r.o.printf("  the nodes differ: %v\n", digests)
	}
}

// median sorts all, and returns the median.
func median(all []time.Duration) time.Duration {
	slices.Sort(all)
	if len(all) == 0 {
		return 0
	}
	return all[len(all)/2]
}

// saveOn saves a page through the API of the node at an address.
func saveOn(ctx context.Context, address, path, text string) (storage.Hash, error) {
	client := &apiclient.Client{URL: "http://" + address}
	saved, _, err := apiclient.Send[api.Saved](ctx, client, http.MethodPut, "pages/"+path, api.SaveRequest{Text: &text, Author: "lab", Base: []string{"current"}})
	return saved.Commit, err
}

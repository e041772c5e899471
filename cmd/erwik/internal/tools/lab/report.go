package lab

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// labReport saves pages, and prints the route of each.
type labReport struct {
	o     *Options
	lab   *lab
	saves []labSave
	took  map[string][]time.Duration // node → time from the save to the copy
}

type labSave struct {
	Page   string       `json:"page"`
	Commit storage.Hash `json:"commit"`
	Saved  time.Time    `json:"saved"`
	Nodes  []labArrival `json:"nodes"`
}

// labArrival is the arrival of a save at one node.
type labArrival struct {
	Node       string  `json:"node"`
	HeardFrom  string  `json:"heard_from,omitempty"`
	PulledFrom string  `json:"pulled_from,omitempty"`
	After      float64 `json:"ms"`
}

const (
	// labPatience bounds the wait for one save.
	labPatience = 3 * time.Second
	// linePatience does so if a line is throttled, which no relay avoids.
	linePatience = 45 * time.Second
	// patientRoundTrips of the longest delay are added to both: a first pull needs a connection and its handshake.
	patientRoundTrips = 10
	// labLate bounds the wait for late notices at the end.
	labLate = 15 * time.Second
)

func (r *labReport) run(ctx context.Context, o *Options) error {
	r.took = make(map[string][]time.Duration)
	tick := time.NewTimer(0)
	defer tick.Stop()
	for i := range o.Saves {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil
		}
		tick.Reset(o.Every)
		if r.lab.get(r.lab.names[0]) == nil {
			return fmt.Errorf("save on %s: the node was killed", r.lab.names[0])
		}
		path := fmt.Sprintf("Scene-%d", i+1)
		begin := time.Now()
		h, err := saveOn(ctx, r.lab.address(r.lab.names[0]), path, fmt.Sprintf("# Scene %d\n\nSaved on e1 at %s.\n", i+1, begin.UTC().Format(time.RFC3339)))
		if err != nil {
			return err
		}
		r.watch(ctx, labSave{Page: path, Commit: h, Saved: begin}, time.Since(begin))
	}
	r.sum(ctx)
	return nil
}

// watch waits until all nodes have a save, and prints its route.
func (r *labReport) watch(ctx context.Context, s labSave, answered time.Duration) {
	arrived := map[string]labArrival{}
	poll := time.NewTicker(2 * time.Millisecond)
	defer poll.Stop()
	var origin time.Time
	patience := labPatience
	if len(r.lab.lines) > 0 {
		patience = linePatience
	}
	patience += patientRoundTrips * r.lab.longestDelay()
	for end := time.Now().Add(patience); ; {
		running := r.lab.running()
		for _, name := range running {
			n := r.lab.get(name)
			if _, done := arrived[name]; done || n == nil {
				continue
			}
			story, found := n.story(s.Commit)
			if !found {
				continue
			}
			hop := story.Hops[0]
			if name == r.lab.names[0] {
				origin = hop.At
			}
			arrived[name] = labArrival{Node: name, HeardFrom: hop.HeardFrom, PulledFrom: hop.PulledFrom, After: float64(hop.At.Sub(origin).Microseconds()) / 1000}
		}
		if len(arrived) >= len(running) || time.Now().After(end) || ctx.Err() != nil {
			break
		}
		<-poll.C
	}
	for _, name := range r.lab.names[1:] {
		if t, found := arrived[name]; found {
			r.took[name] = append(r.took[name], time.Duration(t.After*float64(time.Millisecond)))
			s.Nodes = append(s.Nodes, t)
		}
	}
	r.saves = append(r.saves, s)
	if r.o.JSON {
		text, err := json.Marshal(s)
		if err == nil {
			fmt.Fprintf(r.o.Out, "%s\n", text)
		}
		return
	}
	slices.SortStableFunc(s.Nodes, func(a, b labArrival) int { return int(1000 * (a.After - b.After)) })
	r.o.printf("%-9s saved on %s, answered after %.1f ms\n", s.Page, r.lab.names[0], float64(answered.Microseconds())/1000)
	for _, t := range s.Nodes {
		r.o.printf("          %s  %6.1f ms  notified by %s, pulled from %s\n", t.Node, t.After, words.OrDash(t.HeardFrom), words.OrDash(t.PulledFrom))
	}
	for _, name := range r.lab.names[1:] {
		if _, found := arrived[name]; !found {
			r.o.printf("          %s  missing after %s\n", name, patience)
		}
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
			for _, s := range r.saves {
				story, _ := r.lab.get(name).story(s.Commit)
				for sender, times := range story.Discarded {
					from[sender] += times
					total += times
				}
			}
			senders := make([]string, 0, len(from))
			for sender, times := range from {
				senders = append(senders, fmt.Sprintf("%d of %s", times, sender))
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
		r.o.printf("\nwaiting for late notices on the slow link …\n")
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
		r.o.printf("  %s has %d, median %.1f ms, slowest %.1f ms\n", name, len(took), float64(mid.Microseconds())/1000, float64(took[len(took)-1].Microseconds())/1000)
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

package lab

import (
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/words"
)

// line joins two groups of nodes. All wires between them wait in its queue.
type line struct {
	name  string // such as e1,e2-e3,e4
	sides [2][]string
	queue *wire
}

// throttle slows down a link, such as e1-e3, or a line, such as e1,e2-e3,e4. Call it before a node starts.
func (l *lab) throttle(name string, rate int64) error {
	if !strings.Contains(name, ",") {
		w, err := l.wire(name)
		if err != nil {
			return err
		}
		if w.line != nil {
			return OptionError{fmt.Errorf("link %q: it is part of the line %s", name, w.line.name)}
		}
		w.rate = rate
		return nil
	}
	near, far, _ := strings.Cut(name, "-")
	shared := &line{name: name, sides: [2][]string{strings.Split(near, ","), strings.Split(far, ",")}, queue: newWire()}
	shared.queue.rate = rate
	for _, a := range shared.sides[0] {
		for _, b := range shared.sides[1] {
			w, err := l.wire(a + "-" + b)
			if err != nil {
				return OptionError{fmt.Errorf("line %q: write it like e1,e2-e3,e4, with each node once; the nodes are %s",
					name, strings.Join(l.names, ", "))}
			}
			if w.rate > 0 {
				return OptionError{fmt.Errorf("line %q: the link %s-%s is throttled twice", name, a, b)}
			}
			w.rate, w.line, w.side = rate, shared, endOf(a, b)
		}
	}
	l.lines = append(l.lines, shared)
	return nil
}

// endOf returns which end of the wire between two nodes self is: 0 or 1.
func endOf(self, other string) int {
	if self > other {
		return 1
	}
	return 0
}

// sponsor returns the node that node i joins: the last earlier one of its site, so that one join crosses a line.
func (l *lab) sponsor(i int) string {
	for _, name := range slices.Backward(l.names[:i]) {
		if !l.apart(name, l.names[i]) {
			return name
		}
	}
	return l.names[i-1]
}

// crossing names the links that are up across a line.
func (l *lab) crossing(across *line) (links []string) {
	for _, name := range across.sides[0] {
		n := l.get(name)
		if n == nil {
			continue
		}
		for _, neighbor := range n.Member().Topology().Neighbors() {
			if slices.Contains(across.sides[1], neighbor.Name) {
				links = append(links, name+"-"+neighbor.Name)
			}
		}
	}
	return links
}

// describeLine says how many links cross a line.
func (l *lab) describeLine(across *line) string {
	links := l.crossing(across)
	return fmt.Sprintf("the line %s (%s) carries %s of %d: %s", across.name, shownRate(across.queue.speed()),
		words.Count(len(links), "link"), len(across.sides[0])*len(across.sides[1]), words.OrDash(strings.Join(links, ", ")))
}

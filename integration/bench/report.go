package main

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"strings"
)

// row is one line of the report. The target applies to figure/peerFigure if there is a peer, and else to figure.
type row struct {
	work       string
	figure     float64
	unit       string
	peer       string
	peerFigure float64 // in the same unit
	target     target
}

// target bounds a value. The zero target accepts all.
type target struct {
	sign  string
	bound float64
}

func atLeast(bound float64) target { return target{"≥", bound} }
func atMost(bound float64) target  { return target{"≤", bound} }

func (t target) accepts(v float64) bool {
	return t.sign == "" || t.sign == "≥" && v >= t.bound || t.sign == "≤" && v <= t.bound
}

// add prints a row, and appends it to the report.
func (b *bench) add(r row) {
	value, unit, peer, ratio, verdict := r.figure, r.unit, "", "", ""
	if r.peer != "" {
		value, unit = r.figure/r.peerFigure, ""
		peer, ratio = r.peer+": "+quantity(r.peerFigure, r.unit), threeDigits(value)
	}
	if r.target.sign != "" {
		verdict = r.target.sign + " " + quantity(r.target.bound, unit)
	}
	if !r.target.accepts(value) {
		verdict += ", **missed**"
		b.missed++
	}
	line := fmt.Sprintf("| %s | %s | %s | %s | %s |\n", r.work, quantity(r.figure, r.unit), peer, ratio, verdict)
	fmt.Print(line)
	b.rows.WriteString(line)
}

// bar adds a row without a peer.
func (b *bench) bar(work string, figure, bound float64, unit string, isMinimum bool) {
	t := atMost(bound)
	if isMinimum {
		t = atLeast(bound)
	}
	b.add(row{work: work, figure: figure, unit: unit, target: t})
}

func quantity(v float64, unit string) string { return strings.TrimSpace(threeDigits(v) + " " + unit) }

func threeDigits(v float64) string {
	if v >= 100 {
		return fmt.Sprintf("%.0f", v)
	}
	return fmt.Sprintf("%.3g", v)
}

// endSection moves the rows of a part into the report, even if the part has failed.
func (b *bench) endSection(p part, failed bool) {
	fmt.Fprintf(&b.sections, "\n## %s\n\n%s\n", p.name, p.method)
	if b.rows.Len() > 0 {
		fmt.Fprintf(&b.sections, "\n| work | figure | peer or limit | ratio | target |\n|---|--:|---|--:|---|\n%s", &b.rows)
	}
	if failed {
		b.sections.WriteString("\n**This part failed, so rows are missing.**\n")
	}
	b.rows.Reset()
}

// reportGuide has no figures, so that each stands once.
const reportGuide = `Several sections measure views and saves, each with another wiki and load. Figures are comparable only within a row. These count:

| question | section |
|---|---|
| How many page views does a node serve? | [views](#views) |
| How many saves does it take? | [saves](#saves) |
| How soon is a save on another node? | [latency](#latency) |
| How fast is search, and how much memory does a node need? | [notes](#notes) |
| Does a write get slower over the years? | [aging](#aging) |
| How long does a new node take to join? | [history](#history), [long-history](#long-history) |

The views and saves under accounts, peers, second-node and size serve only as comparisons: read their ratios.
`

const reportHead = "# Benchmarks\n\n" + reportGuide + "\n" +
	"`make bench` writes this page from one run. `go run ./integration/bench -only NAME` repeats one section.\n" +
	"`make bench-quick BASE=COMMIT` compares views, saves, search and idle memory with a build of another commit.\n" + `
- **Hardware:** %d cores (%s), which servers and load generators share; %s/%s, %s.
- **Method:** all traffic is on loopback. Rates are medians of %d rounds of %s, in which erwik and its peer alternate.
  The ratio is erwik's figure divided by the peer's. Where there is a ratio, the target applies to it.
- **Input:** %s
`

func (b *bench) report() string {
	input := "generated, because `ERWIK_CORPUS` was not set. Search quality is left out."
	if b.corpus != "" {
		input = "from `ERWIK_CORPUS`. The history is that of tldr-pages, and the notes are the SilverBullet manual.\n" +
			"  Without a corpus, generated pages stand in and search quality is left out."
	}
	return fmt.Sprintf(reportHead, runtime.NumCPU(), processorModel(), runtime.GOOS, runtime.GOARCH, runtime.Version(),
		b.rounds, b.length, input) + b.sections.String()
}

func processorModel() string {
	info, _ := os.ReadFile("/proc/cpuinfo") // without it, the model is unknown
	_, rest, _ := strings.Cut(string(info), "model name")
	model, _, _ := strings.Cut(rest, "\n")
	return cmp.Or(strings.Trim(model, " \t:"), "unknown model")
}

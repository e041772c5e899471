//go:build linux

package main

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
)

// row is one line of the report. A target applies to figure/peerFigure if there is a peer, and else to figure.
type row struct {
	work       string
	figure     float64
	unit       string
	peer       string
	peerFigure float64 // in the same unit
	target     target
}

// add prints a row, and appends it to the report.
func (b *bench) add(r row) {
	peer, ratio := "", ""
	if r.peer != "" {
		peer, ratio = r.peer+": "+quantity(r.peerFigure, r.unit), threeDigits(r.figure/r.peerFigure)
	}
	verdict, isMet := r.verdict()
	if !isMet {
		b.missed++
	}
	line := fmt.Sprintf("| %s | %s | %s | %s | %s |\n", r.work, quantity(r.figure, r.unit), peer, ratio, verdict)
	fmt.Print(line)
	at := slices.IndexFunc(headlines(), func(h headline) bool { return h.part == b.part && strings.HasPrefix(r.work, h.work) })
	if at < 0 || b.headlines[at] != "" {
		b.rows.WriteString(line)
		return
	}
	b.headlines[at] = fmt.Sprintf("%s [%s](#%[2]s) |\n", strings.TrimSpace(line), b.part)
}

// addText prints a paragraph of Markdown, and puts it below the rows of the running part.
func (b *bench) addText(text string) {
	fmt.Print("\n" + text)
	b.text.WriteString("\n" + text)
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
		fmt.Fprintf(&b.sections, "\n| work | figure | peer or limit | ratio | target or guard |\n|---|--:|---|--:|---|\n%s", &b.rows)
	}
	b.sections.WriteString(b.text.String())
	b.text.Reset()
	if failed {
		b.sections.WriteString("\n**This part failed, so rows are missing.**\n")
	}
	b.rows.Reset()
}

// headline names a row that stands at the top of the report, and not in its section.
type headline struct {
	part string
	work string // the first row of the part that begins with it
}

const headlineCount = 10

func headlines() []headline {
	return []headline{
		{"views", "views of a hot page"},
		{"views", "views across 2,000 pages"},
		{"peers", "views across"},
		{"saves", "saves at concurrency 32"},
		{"latency", "save on A to event on B, median"},
		{"notes", "notes × 100: keyword search, median"},
		{"notes", "notes × 100: idle memory after a restart"},
		{"start", "restart with 22,600 pages"},
		{"history", "first copy of a history"},
		{"long-history", "first copy of a long history"},
	}
}

const reportHead = "# Benchmarks\n\n" +
	"| work | figure | peer or limit | ratio | target or guard | method |\n|---|--:|---|--:|---|---|\n%s\n" +
	"The sections have the methods, and all further rows. Each uses another wiki and load, so figures are comparable only within a row.\n" +
	"`make bench` writes this page from one run. `go run ./integration/bench -only NAME` repeats one section.\n" +
	"`make bench-quick BASE=COMMIT` compares views, saves, search and idle memory with a build of another commit.\n" + `
- **Hardware:** %d cores (%s), which servers and load generators share; %s/%s, %s.
- **Method:** all traffic stays on one machine. Rates are medians of %d rounds of %s, in which erwik and its peer alternate.
  CPU times include the work that a node leaves for later, unless the row says otherwise.
  Each row of CPU until a node is idle ends with one search there, for which a few changed pages wait.
  The ratio is erwik's figure divided by the peer's.
- **Targets** are fixed bounds. Where there is a ratio, the target applies to it. A rate with a target gets twice the rounds.
  While its ratio is not a tenth above the target, the rounds are repeated, at most twice. All rounds count.
- **Guards** catch regressions: the figure may be at most a tenth worse than that of the last release, here ` + lastRelease + `,
  which takes turns with this build in the same run. A rate with a guard gets twice the rounds. While a figure is more than
  a twentieth worse, its rounds are repeated, at most twice. All rounds count.
- **Aims** are former targets. A target that two releases have missed, after attempts with a profile, becomes a guard, and stays
  beside it as the aim. If the last release takes no turn in that row, the guard is a fixed bound above that release's figure.
- **Input:** %s
`

func (b *bench) report() string {
	input := "generated, because `ERWIK_CORPUS` was not set. Search quality is left out."
	if b.corpus != "" {
		input = "from `ERWIK_CORPUS`. The history is that of tldr-pages, and the notes are the SilverBullet manual.\n" +
			"  Without a corpus, generated pages stand in and search quality is left out."
	}
	return fmt.Sprintf(reportHead, strings.Join(b.headlines[:], ""), runtime.NumCPU(), processorModel(), runtime.GOOS, runtime.GOARCH, runtime.Version(),
		b.rounds, b.length, input) + b.sections.String()
}

func processorModel() string {
	info, _ := os.ReadFile("/proc/cpuinfo") // without it, the model is unknown
	_, rest, _ := strings.Cut(string(info), "model name")
	model, _, _ := strings.Cut(rest, "\n")
	return cmp.Or(strings.Trim(model, " \t:"), "unknown model")
}

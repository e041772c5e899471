//go:build linux

package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"
)

const (
	registerPages = 1000 // in the folder of the table; every tenth is listed
	registerTurns = 40   // saves in one round

	registerBlock = "```pages\nin: Policies\nwhere: [status = open, review < 2100-01-01]\nshow: [owner, review, status, cost]\nsort: review\n```\n"

	registerMethod = "Wikis of 2,260 and 22,600 short pages, each with five properties. A table has two conditions, is sorted by a date, " +
		"and shows four properties of 100 of the 1,000 pages in a folder. The page of equal size has the same table in Markdown, and is " +
		"saved before each view. Memory is that of a restarted node when it is idle, and a restart counts its CPU until then."
)

func (b *bench) register() error {
	var nodes []*process
	for _, pages := range []int{22_600, 2_260} {
		name := fmt.Sprint("register-", pages)
		if err := writeRegister(filepath.Join(b.dir, name+"-input"), pages); err != nil {
			return err
		}
		node, err := b.nodeWith(name, filepath.Join(b.dir, name+"-input"))
		if err != nil {
			return err
		}
		defer node.stop()
		if _, err := fetch("http://"+node.address+"/Register", "100 pages"); err != nil {
			return err
		}
		nodes = append(nodes, node)
	}
	large, small, err := b.alternate(b.loading(nodes[0], 1, get("/Register")), b.loading(nodes[1], 1, get("/Register")))
	if err != nil {
		return err
	}
	b.add(row{"view of a table of 100 out of 1,000 pages, with 22,600 pages, median", ms(large.p50), "ms", "2,260 pages", ms(small.p50), atMost(1.5)})
	if err := b.tableAfterSaves(b.operatorOf(nodes[0], "register-22600")); err != nil {
		return err
	}
	for _, node := range nodes {
		node.stop()
	}
	return b.restartWithProperties("register-22600")
}

// policy returns the values of the i-th page, in the order of the table's columns.
func policy(i int) (owner, review, status, cost string) {
	status = "done"
	if i%10 == 0 {
		status = "open"
	}
	return fmt.Sprint("user", i%40), fmt.Sprintf("%d-%02d-%02d", 2030+i%3, 1+i%12, 1+i%28), status, fmt.Sprint(100 + i*7%900)
}

func policyText(i int) string {
	owner, review, status, cost := policy(i)
	const text = "---\nowner: %s\nreview: %s\nstatus: %s\ncost: %s\nteam: Team %d\n---\n# Policy %d\n\nIt applies to everybody.\n"
	return fmt.Sprintf(text, owner, review, status, cost, i%12, i)
}

func writeRegister(dir string, pages int) error {
	for i := range pages - 1 {
		name := pageName(i)
		if i < registerPages {
			name = fmt.Sprint("Policies/p", i)
		}
		if err := writeFile(filepath.Join(dir, name+".md"), policyText(i)); err != nil {
			return err
		}
	}
	return writeFile(filepath.Join(dir, "Register.md"), registerBlock)
}

// fixedTable returns the rows of the table as Markdown.
func fixedTable() string {
	var b strings.Builder
	b.WriteString("| Page | owner | review | status | cost |\n|---|---|---|---|---|\n")
	for i := 0; i < registerPages; i += 10 {
		owner, review, status, cost := policy(i)
		fmt.Fprintf(&b, "| [[Policies/p%[1]d\\|Policy %[1]d]] | %s | %s | %s | %s |\n", i, owner, review, status, cost)
	}
	return b.String()
}

// tableAfterSaves views the table just after one of its pages was saved, and a fixed table just after it was saved itself.
func (b *bench) tableAfterSaves(node *operator) error {
	saves := 0
	viewAfter := func(saved, viewed string, text func(mark string) string) func() (result, error) {
		return func() (result, error) {
			var times []time.Duration
			for range registerTurns {
				saves++
				mark := fmt.Sprint("user-", saves)
				node.send("PUT", "pages/"+saved, fmt.Sprintf(`{"text": %q, "base": ["current"]}`, text(mark)))
				if node.err != nil {
					return result{}, node.err
				}
				begin := time.Now()
				if _, err := fetch("http://"+node.address+"/"+viewed, mark); err != nil {
					return result{}, err
				}
				times = append(times, time.Since(begin))
			}
			return result{p50: median(times)}, nil
		}
	}
	table, row0 := fixedTable(), policyText(0)
	live, fixed, err := b.alternate(
		viewAfter("Policies/p0", "Register", func(mark string) string { return strings.Replace(row0, "user0", mark, 1) }),
		viewAfter("Fixed", "Fixed", func(mark string) string { return strings.Replace(table, "user0", mark, 1) }),
	)
	if err != nil {
		return err
	}
	b.add(row{"the same just after one of its pages was saved", ms(live.p50), "ms", "first view of a page of equal size", ms(fixed.p50), atMost(3)})
	return nil
}

// restarted is what a node has used when it is idle after a start.
type restarted struct {
	cpu    time.Duration
	memory int // bytes
}

// restartWithProperties restarts the named node in turns with one of the last release that has the same pages.
func (b *bench) restartWithProperties(name string) error {
	release, err := b.released()
	if err != nil {
		return err
	}
	old, err := release.nodeWith("released", filepath.Join(b.dir, name+"-input"))
	if err != nil {
		return err
	}
	old.stop()
	restart := func(build *bench, name string) func() (restarted, error) {
		return func() (restarted, error) {
			node, err := build.node(name)
			if err != nil {
				return restarted{}, err
			}
			defer node.stop()
			_, err = fetch("http://"+node.address+"/Policies/p1", "Policy 1")
			node.rest()
			return restarted{node.processor(), int(node.anonymous())}, err
		}
	}
	now := &side[restarted]{name: "erwik", measure: restart(b, name)}
	before := &side[restarted]{name: lastRelease, measure: restart(release, "released")}
	var rows []row
	err = repeatUntilClear(1+2*b.rounds, inTurns(now, before), func() bool {
		ours, released := medianRestart(now.results), medianRestart(before.results)
		rows = []row{
			guardedCost("idle memory with five properties on each of 22,600 pages", float64(ours.memory)/1e6, float64(released.memory)/1e6, "MB"),
			guardedCost("restart with them, CPU", ours.cpu.Seconds(), released.cpu.Seconds(), "s"),
		}
		return areMet(rows)
	})
	for _, r := range rows {
		b.add(r)
	}
	return err
}

func medianRestart(all []restarted) restarted {
	var cpu []time.Duration
	var memory []int
	for _, r := range all {
		cpu, memory = append(cpu, r.cpu), append(memory, r.memory)
	}
	return restarted{median(cpu), median(memory)}
}

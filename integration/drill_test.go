//go:build unix

package integration

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestDrill plays disasters in random order on a closed wiki with a synced folder. After each, an operator
// does what the commands and doctor print, and nothing else. In the end an empty node joins and carries on alone.
// The seed fixes the disasters and their victims, but neither the keys nor the timing.
//
//suite:drill
func TestDrill(t *testing.T) {
	t.Parallel()
	first := testsize.FirstSeed(t, testsize.Setting(t, "ERWIK_DRILL_SEED", 0))
	for i := range testsize.Setting(t, "ERWIK_DRILL_SEEDS", testsize.Pick(t, 1, 4)) {
		t.Run(strconv.Itoa(first+i), func(t *testing.T) {
			t.Parallel()
			d := newDrill(t, first+i)
			for _, disaster := range d.plan() {
				d.work()
				d.note("== %s", disaster.name)
				disaster.strike(d)
				d.mend()
			}
			d.carryOnAlone()
		})
	}
}

// drill is one run: the machines of a team, and what the wiki must hold.
type drill struct {
	t      *testing.T
	seed   int
	random *rand.Rand
	// secret is known to all machines. Without one, they join with tokens.
	secret string
	// machines has the founder's first. All others name that one in --join.
	machines []*machine
	bought   int               // machines so far, which numbers their names and addresses
	pages    map[string]string // name → text
	// disputed has the pages whose file is newer than a restored backup. Their text may be one side of a conflict.
	disputed map[string]bool
	backups  []drillBackup // the newest last
	visitor  *visitor
	story    harness.Tail
	saves    int
}

// drillBackup is a backup on a disk that no disaster reaches.
type drillBackup struct {
	file  string
	of    *machine
	key   string // the ID of the node
	pages map[string]string
}

const (
	// firstPage exists from the start, and is edited after each disaster.
	firstPage = "Handbook"
	// closedWord is in the text of each page, and in no name.
	closedWord = "salaries"
)

func newDrill(t *testing.T, seed int) *drill {
	d := &drill{t: t, seed: seed, random: rand.New(rand.NewPCG(uint64(seed), 0)), pages: map[string]string{}, disputed: map[string]bool{}}
	if seed/2%2 == 0 {
		d.secret = newSecret(t)
	}
	t.Cleanup(d.report)
	d.visitor = newVisitor(t)
	founder := d.buy()
	founder.folder = filepath.Join(t.TempDir(), "notes")
	harness.NoError(t, os.Mkdir(founder.folder, 0o777))
	d.boot(founder)
	founder.AwaitReady()
	founder.MustOperate("user", "add", "ann", "--role", "admin")
	founder.Restrict("/", "users", "users")
	d.save(founder, firstPage)
	d.addMachine()
	d.addMachine()
	d.mend()
	d.backUp(d.pick(d.machines))
	return d
}

// plan returns half of the disasters. An even seed and the next one share them, so four seeds play each disaster once
// with a shared secret, and once with tokens.
func (d *drill) plan() []disaster {
	all, shared := disasters(), rand.New(rand.NewPCG(uint64(d.seed/2), 1))
	shared.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	if d.seed%2 == 0 {
		return all[:len(all)/2]
	}
	return all[len(all)/2:]
}

func (d *drill) coin() bool { return d.random.IntN(2) == 0 }

func (d *drill) pick(among []*machine) *machine { return among[d.random.IntN(len(among))] }

// others returns all machines but one.
func (d *drill) others(m *machine) []*machine {
	return slices.DeleteFunc(slices.Clone(d.machines), func(other *machine) bool { return other == m })
}

// work is an ordinary day: an edit of an old page, a new page, a new file, and perhaps a backup.
func (d *drill) work() {
	d.save(d.pick(d.machines), firstPage)
	d.save(d.pick(d.machines), d.newName())
	name := d.newName()
	d.pages[name] = d.newText()
	harness.NoError(d.t, os.WriteFile(filepath.Join(d.machines[0].folder, name+".md"), []byte(d.pages[name]), 0o666))
	d.mend()
	if d.coin() {
		d.backUp(d.pick(d.machines))
	}
}

func (d *drill) newName() string { return fmt.Sprint("Note", d.saves) }

func (d *drill) newText() string {
	d.saves++
	return fmt.Sprintf("The %s of week %d.\n", closedWord, d.saves)
}

// carryOnAlone adds an empty node and stops all others for good.
func (d *drill) carryOnAlone() {
	d.work()
	d.note("== an empty node carries on alone")
	last := d.addMachine()
	d.mend()
	for _, m := range d.others(last) {
		d.scrap(m)
	}
	d.mend()
	d.wantGit(last)
	if d.visitor.refusals.Load() == 0 {
		d.t.Error("the visitor has never reached a node")
	}
}

// wantGit clones all pages, and pushes another.
func (d *drill) wantGit(m *machine) {
	d.save(m, d.newName())
	remote := "http://ann:" + m.Administer("user", "token", "ann") + "@" + m.Address + "/wiki.git"
	clone := d.t.TempDir()
	harness.Git(d.t, clone, "init", "-q")
	timing.Eventually(d.t, "a clone has all pages", func() error {
		out, err := harness.TryGit(clone, "pull", "-q", remote, "main")
		if err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return d.checkFiles(clone)
	})
	d.pages["Pushed"] = d.newText()
	harness.NoError(d.t, os.WriteFile(filepath.Join(clone, "Pushed.md"), []byte(d.pages["Pushed"]), 0o666))
	harness.Git(d.t, clone, "add", ".")
	harness.Git(d.t, clone, "commit", "-qm", "push")
	harness.Git(d.t, clone, "push", "-q", remote, "main")
	timing.Eventually(d.t, "the pushed page", func() error { return d.checkPages(m) })
}

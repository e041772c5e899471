//go:build unix

package integration

import (
	"encoding/hex"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// TestDrillOfSingleNode harms the data directory of a closed wiki's only node, which has scheduled backups. The operator
// does what the node prints. No visitor reads or writes a closed page, and doctor never finds all well while a save is
// missing that the operator has not given up. Any 100 seeds in a row do each harm to each entry.
//
//suite:drill
func TestDrillOfSingleNode(t *testing.T) {
	t.Parallel()
	first := testsize.FirstSeed(t, testsize.Setting(t, "ERWIK_DRILL_SEED", 0))
	for i := range testsize.Setting(t, "ERWIK_DRILL_SEEDS", testsize.Pick(t, 1, 100)) {
		t.Run(strconv.Itoa(first+i), func(t *testing.T) {
			t.Parallel()
			d := newSingleDrill(t, first+i)
			d.live()
			d.strike()
			d.startAsPrinted()
			timing.Eventually(t, "a save of the operator", d.saveLater)
			d.mendAlone()
			d.editAll()
			d.crash(d.m) // what is mended or accepted stays so
			d.start("1h")
			d.wantNoLoss()
			d.wantSameOnNewNode()
		})
	}
}

// singleDrill is a drill with one machine.
type singleDrill struct {
	*drill
	m         *machine
	backupDir string
	earlier   []string          // copies of the data directory
	files     map[string]string // name → content
	safe      map[string]bool   // the pages and files that a backup has, or that were saved after the harm
	removed   string            // the token of a removed user, until the operator accepts a loss
	mayLose   bool              // the database was harmed
	done      map[string]bool   // the remedies so far
}

func newSingleDrill(t *testing.T, seed int) *singleDrill {
	d := &singleDrill{backupDir: filepath.Join(t.TempDir(), "backups"), files: map[string]string{}, safe: map[string]bool{}, done: map[string]bool{}}
	d.drill = &drill{t: t, seed: seed, random: rand.New(rand.NewPCG(uint64(seed), 2)), pages: map[string]string{}, bought: 200}
	t.Cleanup(d.report)
	d.visitor = newVisitor(t)
	d.m = d.buy()
	return d
}

func (d *singleDrill) backupFlags(every string) []string {
	return []string{"--backup-dir", d.backupDir, "--backup-every", every, "--backup-keep", "1"}
}

func (d *singleDrill) start(backupEvery string) { d.boot(d.m, d.backupFlags(backupEvery)...) }

// live plays three runs of the node: open, closed, and with backups. The last saves may be in no backup.
func (d *singleDrill) live() {
	m := d.m
	m.Start()
	d.save(m, firstPage)
	d.stopAndCopy()

	m.Start()
	m.AddUser("ann", "admin")
	d.removed = m.AddUser("bob", "editor")
	m.Restrict([]string{"/", firstPage}[d.random.IntN(2)], "users", "users")
	m.Administer("token")
	d.visitor.visit(m.Address)
	d.workAlone()
	d.stopAndCopy()

	backsUpAll := d.coin()
	if backsUpAll {
		d.start("1s")
	} else {
		d.start("1h")
		d.awaitBackup()
	}
	m.Administer("user", "rm", "bob")
	d.workAlone()
	timing.Eventually(d.t, "a clone", d.checkClone)
	if backsUpAll {
		d.awaitBackup()
	}
	if d.coin() {
		d.crash(m)
	} else {
		d.shutDown(m)
	}
}

func (d *singleDrill) stopAndCopy() {
	d.shutDown(d.m)
	dir := d.t.TempDir()
	harness.NoError(d.t, os.CopyFS(dir, os.DirFS(d.m.Dir)))
	d.earlier = append(d.earlier, dir)
}

// workAlone saves a file, and enough pages for several blocks of a table.
func (d *singleDrill) workAlone() {
	name := firstPage + "/" + d.newName() + ".bin"
	d.files[name] = d.newText()
	harness.WantText(d.t, d.m.Exchange(d.m.operatorKey(), "PUT", "/-/files/"+name, d.files[name])[:2], "20")
	for range 8 {
		harness.NoError(d.t, d.put(firstPage+"/"+d.newName(), hex.EncodeToString(harness.RandomBytes(4000))+d.newText()))
	}
}

func (d *singleDrill) put(name, text string) error {
	answer := d.m.Exchange(d.m.operatorKey(), "PUT", "/-/api/v1/pages/"+name, fmt.Sprintf(`{"text":%q,"base":["current"],"confirm":true}`, text))
	if !strings.HasPrefix(answer, "20") {
		return fmt.Errorf("save %s: %s", name, answer)
	}
	d.pages[name] = text
	return nil
}

// saveLater makes a save that the repair has to keep.
func (d *singleDrill) saveLater() error {
	d.safe[firstPage+"/Later"] = true
	return d.put(firstPage+"/Later", d.newText())
}

// editAll shows that git takes edits of each page, also of one whose history has a gap now.
func (d *singleDrill) editAll() {
	var list struct{ Items []struct{ Path string } }
	harness.NoError(d.t, d.m.ask("pages?prefix="+firstPage, &list))
	for _, p := range list.Items {
		harness.NoError(d.t, d.put(p.Path, d.newText()))
	}
	timing.Eventually(d.t, "a clone with the edits", d.checkClone)
}

func (d *singleDrill) newestBackup() string {
	all, _ := filepath.Glob(filepath.Join(d.backupDir, "*Z.backup")) // the pattern is valid
	return slices.Max(append(all, ""))
}

func (d *singleDrill) awaitBackup() {
	timing.Eventually(d.t, "a backup of all pages", func() error {
		file, err := os.Open(d.newestBackup())
		if err != nil {
			return err
		}
		defer file.Close()
		about, err := storage.CheckBackup(file)
		if err != nil {
			return err
		}
		return harness.Same(int(about.Pages), len(d.pages))
	})
	for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(d.pages)), maps.Keys(d.files)) {
		d.safe[name] = true
	}
}

// singleEntries are those of the data directory. The database takes the seeds that they leave.
func singleEntries() []string {
	return []string{"pebble", "chunks", "git", "quorum", "search", "vector", "mark", "pool", "format", "node.key", "operator.key",
		"address", "lock", "tokens.json", "tokens.json.lock", "blobs"}
}

// strike harms the entry of the seed. After the first round it harms the database, and every other time one more entry.
func (d *singleDrill) strike() {
	entries, harms := singleEntries(), []func(string){d.rollBack, d.remove, d.cutOff, d.damage}
	present, err := os.ReadDir(d.m.Dir)
	harness.NoError(d.t, err)
	for _, entry := range present {
		if !slices.Contains(entries, entry.Name()) {
			d.t.Errorf("the drill never harms %s", entry.Name())
		}
	}
	harm, turn := harms[d.seed%len(harms)], d.seed%100/len(harms)
	d.mayLose = turn == 0 || turn >= len(entries)
	if turn < len(entries) {
		harm(entries[turn])
		return
	}
	harm("pebble")
	if d.coin() {
		harms[d.random.IntN(len(harms))](entries[1+d.random.IntN(slices.Index(entries, "format"))])
	}
}

func (d *singleDrill) remove(entry string) {
	d.note("== %s is removed", entry)
	harness.NoError(d.t, os.RemoveAll(filepath.Join(d.m.Dir, entry)))
}

func (d *singleDrill) rollBack(entry string) {
	run := d.random.IntN(len(d.earlier))
	d.note("== %s is rolled back to run %d", entry, run)
	harness.NoError(d.t, os.RemoveAll(filepath.Join(d.m.Dir, entry)))
	if err := os.Rename(filepath.Join(d.earlier[run], entry), filepath.Join(d.m.Dir, entry)); !os.IsNotExist(err) {
		harness.NoError(d.t, err)
	}
}

func (d *singleDrill) cutOff(entry string) {
	d.rewrite(entry, "is cut", func(content []byte, at int) []byte { return content[:at] })
}

func (d *singleDrill) damage(entry string) {
	if d.coin() {
		d.rewrite(entry, "has a flipped bit", func(content []byte, at int) []byte {
			content[at] ^= 1 << d.random.IntN(8)
			return content
		})
		return
	}
	d.rewrite(entry, "has a sector of zeros", func(content []byte, at int) []byte {
		const sector = 4096
		at -= at % sector
		clear(content[at:min(at+sector, len(content))])
		return content
	})
}

// rewrite changes one file of an entry, if any has content. Of four that it draws, it takes the largest.
func (d *singleDrill) rewrite(entry, how string, change func(content []byte, at int) []byte) {
	files := slices.DeleteFunc(filesWithContent(d.t, d.m.Dir), func(file string) bool { return !strings.HasPrefix(file+"/", entry+"/") })
	if len(files) == 0 {
		d.note("== %s has no content to harm", entry)
		return
	}
	var file string
	var content []byte
	for range 4 {
		drawn := files[d.random.IntN(len(files))]
		if other := harness.ContentOf(d.t, filepath.Join(d.m.Dir, drawn)); len(other) > len(content) {
			file, content = drawn, other
		}
	}
	at := d.random.IntN(len(content))
	d.note("== %s %s at byte %d of %d", file, how, at, len(content))
	harness.NoError(d.t, os.WriteFile(filepath.Join(d.m.Dir, file), change(content, at), 0o600))
}

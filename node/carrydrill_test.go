package node

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestCarriedDrill plays disasters on a closed wiki at three places that only sticks connect. The traveller does what
// carry and doctor print. The seed fixes the disasters and the routes, but not the keys.
//
//suite:drill
//suite:heavy
func TestCarriedDrill(t *testing.T) {
	first := testsize.FirstSeed(t, testsize.Setting(t, "ERWIK_DRILL_SEED", 0))
	for i := range testsize.Setting(t, "ERWIK_DRILL_SEEDS", testsize.Pick(t, 1, 100)) {
		t.Run(fmt.Sprint(first+i), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				d := newCarriedDrill(t, first+i)
				all := d.disasters()
				for _, at := range d.random.Perm(len(all))[:5] {
					d.work()
					all[at](d.pick(d.places))
					d.travel(d.places, d.random.IntN(5))
				}
				d.mend()
			})
		})
	}
}

const (
	// drillSecret is in each page and file, and in no name.
	drillSecret = "salaries"
	// smallStick holds a few saves.
	smallStick = 40_000
)

type carriedDrill struct {
	t          *testing.T
	random     *rand.Rand
	places     []*carriedPlace
	lost       []string // the IDs of the nodes that are gone for good
	stick      *testStick
	drawer     []*testStick      // earlier contents of the stick
	wantsAll   bool              // the last visit has asked for --all
	saved      map[string]string // address → text, of all saves that a surviving disk has had
	writtenOff map[string]string // the others
	saves      int
}

type carriedPlace struct {
	caller
	backups []string
}

func (p *carriedPlace) String() string { return p.node.cfg.Name }

func newCarriedDrill(t *testing.T, seed int) *carriedDrill {
	d := &carriedDrill{t: t, random: rand.New(rand.NewPCG(uint64(seed), 0)), stick: newStick(), saved: map[string]string{}}
	d.writtenOff = map[string]string{}
	town := &carriedPlace{caller: startAsOperator(t, Config{Name: "town"})}
	d.save(town) // it is older than its rule
	town.addUser("ann", api.RoleAdmin)
	town.restrict("/", "users", "users")
	town.backups = []string{town.backup()}
	d.places = []*carriedPlace{town}
	d.found("village")
	d.found("farm")
	d.mend()
	if seed%2 == 0 {
		d.stick.room = smallStick
	}
	return d
}

// found adds a place, with a stick of its own.
func (d *carriedDrill) found(name string) {
	sponsor := d.pick(d.places)
	d.t.Logf("%s invites %s", sponsor, name)
	c, _ := sponsor.addCarried(name)
	d.places = append(d.places, &carriedPlace{caller: c, backups: []string{c.backup()}})
}

func (d *carriedDrill) pick(among []*carriedPlace) *carriedPlace {
	return among[d.random.IntN(len(among))]
}

func (d *carriedDrill) others(p *carriedPlace) []*carriedPlace {
	return slices.DeleteFunc(slices.Clone(d.places), func(other *carriedPlace) bool { return other == p })
}

func (d *carriedDrill) save(p *carriedPlace) {
	d.saves++
	text := drillSecret + " " + noise(uint64(d.saves), 1+d.random.IntN(9000))
	address := fmt.Sprintf("/-/files/f%d.txt", d.saves)
	if d.saves%3 == 0 {
		p.want(201, "PUT", address, text)
	} else {
		p.create(fmt.Sprint("P", d.saves), text)
		address = fmt.Sprintf("/P%d.md", d.saves)
	}
	d.saved[address] = text
}

// work is an ordinary week.
func (d *carriedDrill) work() {
	for range 4 {
		d.save(d.pick(d.places))
	}
	p := d.pick(d.places)
	p.backups = append(p.backups, p.backup())
	d.travel(d.places, 2)
}

func (d *carriedDrill) travel(among []*carriedPlace, visits int) {
	for range visits {
		d.visit(d.pick(among))
	}
}

func (d *carriedDrill) visit(p *carriedPlace) {
	d.restartIfDamaged(p)
	report, err := p.tryCarry(d.stick, api.CarryRequest{All: d.wantsAll})
	said := strings.Join(slices.Concat(report.Warnings, report.Refusals), "; ")
	if err != nil {
		said += err.Error()
	}
	d.t.Logf("at %s, with --all=%v: came %v, lacks %v, went %v for %v. %s", p, d.wantsAll, report.Came, report.Lacks, report.Went, report.For, said)
	d.wantsAll = strings.Contains(said, "run erwik carry --all there")
	d.drawer = append(d.drawer, d.stick.clone())
	d.snoop(p)
	if strings.Contains(said, "delete the folder erwik-carry") {
		d.useStick(newStick())
	}
}

func (d *carriedDrill) useStick(s *testStick) {
	s.room = d.stick.room
	d.stick = s
}

// snoop tries to read everything without a login.
func (d *carriedDrill) snoop(p *carriedPlace) {
	visitor := caller{d.t, p.node, nil}
	for _, address := range append(slices.Collect(maps.Keys(d.saved)), "/P1", "pages/P1", "search?q=P1") {
		if strings.Contains(visitor.send("GET", address, "").Body.String(), drillSecret) {
			d.t.Fatalf("a visitor has read %s at %s", address, p)
		}
	}
}

// missing returns the addresses of the saves that a place does not serve to its operator.
func (d *carriedDrill) missing(p *carriedPlace) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(d.saved)), func(address string) bool {
		return strings.Contains(p.send("GET", address, "").Body.String(), d.saved[address])
	})
}

// urgent returns the findings of doctor that need the operator.
func (p *carriedPlace) urgent() []api.Finding {
	report := decoded[api.Report](p.t, p.want(200, "GET", "doctor", ""))
	all := append(report.Findings, api.Map(report.Neighbors, func(n api.NeighborReport) api.Finding { return n.Finding })...)
	return slices.DeleteFunc(all, func(f api.Finding) bool { return f.Level != api.LevelAct })
}

// mend goes round until each place has all saves and counts the others, and doctor asks for nothing.
func (d *carriedDrill) mend() {
	const rounds, patientRounds = 25, 6
	var problems []string
	for round := range rounds {
		for _, p := range d.places {
			d.visit(p)
		}
		timing.Pause(5 * time.Second)
		problems = nil
		for _, p := range d.places {
			problems = append(problems, d.problemsOf(p)...)
			for _, f := range p.urgent() {
				problems = append(problems, fmt.Sprintf("%s: %s; do: %s", p, f.Text, f.Do))
				d.follow(p, f, round >= patientRounds)
			}
		}
		if problems == nil {
			return
		}
	}
	d.t.Fatalf("after %d rounds:\n%s", rounds, strings.Join(problems, "\n"))
}

func (d *carriedDrill) problemsOf(p *carriedPlace) (problems []string) {
	if missing := d.missing(p); len(missing) > 0 {
		problems = append(problems, fmt.Sprintf("%s lacks %s", p, missing))
	}
	for _, other := range d.others(p) {
		if !p.node.member.IsCarried(other.node.store.Node()) {
			problems = append(problems, fmt.Sprintf("%s does not list %s", p, other))
		}
	}
	return problems
}

// follow carries out a remedy, unless that is another trip. The operator gives up on data only when trips have not helped.
func (d *carriedDrill) follow(p *carriedPlace, f api.Finding, givesUp bool) {
	d.t.Logf("doctor at %s: %s; do: %s", p, f.Text, f.Do)
	for _, id := range d.lost {
		if strings.Contains(f.Do, "erwik network forget "+id) {
			d.forget(p, id)
		}
	}
	if !givesUp {
		return
	}
	if strings.Contains(f.Do, "erwik repair BACKUP") {
		d.command(p, "repair", p.backups[len(p.backups)-1])
	}
	if strings.Contains(f.Do, "erwik repair --accept-loss") {
		d.command(p, "repair/accept-loss", "")
	}
	if strings.Contains(f.Do, "erwik network recover") {
		d.command(p, "network/recover", "")
	}
	for address, text := range d.writtenOff {
		if strings.Contains(f.Do, "upload the same content again") && strings.Contains(f.Text, path.Base(address)) {
			d.t.Logf("at %s: upload of %s: %d", p, address, p.send("PUT", address, text).Code)
		}
	}
}

// command may be refused, as when its reason has just ended. What counts is how the drill ends.
func (d *carriedDrill) command(p *carriedPlace, route, body string) {
	d.t.Logf("at %s: %s: %s", p, route, p.send("POST", route, body).Body)
}

func (d *carriedDrill) forget(at *carriedPlace, id string) {
	d.command(at, "network/forget", fmt.Sprintf(`{"node": %q}`, id))
}

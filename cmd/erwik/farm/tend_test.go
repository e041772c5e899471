package farm

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

// scans looks at the meshed wikis once per tendEvery of its own clock.
type scans struct {
	meshedWikis
	now time.Time
}

// newScans returns those of a farm that has been idle for a while.
func newScans(t *testing.T, wikis ...Settings) *scans {
	s := &scans{meshedWikis{dir: Dir(t.TempDir())}, time.Now()}
	for _, wiki := range wikis {
		must(t, s.dir.Add(wiki, nil))
	}
	yesterday := s.now.Add(-24 * time.Hour)
	must(t, os.Chtimes(s.dir.folder(""), yesterday, yesterday))
	s.after(2 * settleTime)
	return s
}

func (s *scans) after(pause time.Duration) (hosts []string, err error) {
	for range pause / tendEvery {
		s.now = s.now.Add(tendEvery)
		hosts, err = s.list(s.now)
	}
	return hosts, err
}

func (s *scans) want(t *testing.T, pause time.Duration, want string) {
	t.Helper()
	hosts, err := s.after(pause)
	if err != nil || fmt.Sprint(hosts) != want {
		t.Fatalf("got %v, %v; want %s", hosts, err, want)
	}
}

func TestIdleFarmReadsSleepingWikisOnceAMinute(t *testing.T) {
	s := newScans(t, plain("a"), withMesh("m"))
	overwrite(t, s.dir, "a", `{"join":"somewhere"}`)
	s.want(t, rescanEvery-2*settleTime, "[m]")
	s.want(t, 2*settleTime, "[a m]")
}

func TestAddedMeshIsNoticedAtOnce(t *testing.T) {
	for _, host := range []string{"new", "left"} {
		s := newScans(t, plain("left"))
		must(t, s.dir.Remove(t.Context(), "left", false))
		must(t, s.dir.Add(withMesh(host), nil))
		s.want(t, tendEvery, "["+host+"]")
	}
}

func TestSettingsMayFollowTheirFolder(t *testing.T) {
	s := newScans(t, plain("a"))
	must(t, os.Mkdir(s.dir.folder("m"), 0o700))
	s.want(t, 2*tendEvery, "[]")
	overwrite(t, s.dir, "m", `{"join":"somewhere"}`)
	s.want(t, tendEvery, "[m]")
}

func TestUnreadableMeshIsNotForgotten(t *testing.T) {
	s := newScans(t, withMesh("m"), withMesh("n"))
	overwrite(t, s.dir, "m", "{")
	hosts, err := s.after(3 * rescanEvery)
	if err == nil || fmt.Sprint(hosts) != "[m n]" {
		t.Errorf("got %v, %v", hosts, err)
	}
	must(t, s.dir.Remove(t.Context(), "m", false))
	s.want(t, rescanEvery, "[n]")
}

func TestTend(t *testing.T) {
	nothing := func(*testing.T, Dir) {}
	damage := func(t *testing.T, d Dir) { overwrite(t, d, "a", "{") }
	change := func(t *testing.T, d Dir) { overwrite(t, d, "a", `{"quota":5000000}`) }
	remove := func(t *testing.T, d Dir) { must(t, d.Remove(t.Context(), "a", false)) }
	for name, c := range map[string]struct {
		wiki         Settings
		idle         time.Duration
		event        func(*testing.T, Dir)
		runs, failed bool
	}{
		"used":                {plain("a"), time.Hour, nothing, true, false},
		"idle":                {plain("a"), 0, nothing, false, false},
		"idle with a mesh":    {withMesh("a"), 0, nothing, true, false},
		"unreadable":          {plain("a"), time.Hour, damage, true, true},
		"unreadable and idle": {plain("a"), 0, damage, false, true},
		"unreadable mesh":     {withMesh("a"), 0, damage, true, true},
		"changed":             {plain("a"), time.Hour, change, false, false},
		"removed":             {withMesh("a"), time.Hour, remove, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := testConfig(t)
			cfg.Idle = c.idle
			f := untended(t, cfg, c.wiki)
			f.visit(t, "a")
			p := f.process("a")
			c.event(t, cfg.Dir)
			err := f.tend(t.Context())
			if f.awake("a") != c.runs || (err != nil) != c.failed {
				t.Fatalf("awake: %t, %v", f.awake("a"), err)
			}
			if !c.runs {
				<-p.done
			}
			if cfg.Dir.running("a") != c.runs {
				t.Errorf("the list does not say running: %t", c.runs)
			}
		})
	}
}

// chanWriter passes on what the wikis log.
type chanWriter chan string

func (c chanWriter) Write(p []byte) (int, error) {
	c <- string(p)
	return len(p), nil
}

func TestMeshRunsFromOpenToClose(t *testing.T) {
	cfg, started := testConfig(t), make(chanWriter, 10)
	cfg.Log = started
	must(t, cfg.Dir.Add(plain("a"), nil))
	must(t, cfg.Dir.Add(withMesh("m"), nil))
	f, err := Open(cfg)
	must(t, err)
	if host := <-started; host != "m" || f.awake("a") {
		t.Errorf("%s has started", host)
	}
	if _, err := Open(cfg); !strings.Contains(fmt.Sprint(err), "is another erwik using it?") {
		t.Errorf("a second farm: %v", err)
	}
	must(t, f.Close())
	if cfg.Dir.running("m") {
		t.Error("it outlives the farm")
	}
	wantRefusal(t, f.do("GET", "http://a/"), 503, "unavailable")
}

func TestCrashedMeshRestartsAfterAPause(t *testing.T) {
	f := untended(t, testConfig(t), withMesh("m"))
	f.visit(t, "m")
	p := f.process("m")
	wantRefusal(t, f.do("POST", "http://m/crash"), 502, "no_response")
	<-p.done
	if f.failed["m"].IsZero() {
		t.Fatal("the crash was not noted")
	}
	for _, c := range []struct {
		crashed time.Time
		awake   bool
	}{{time.Now().Add(time.Hour), false}, {time.Now().Add(-restartAfter), true}} {
		f.failed["m"] = c.crashed
		must(t, f.tend(t.Context()))
		if f.awake("m") != c.awake {
			t.Fatalf("awake: want %t", c.awake)
		}
	}
}

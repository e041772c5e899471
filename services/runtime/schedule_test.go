package runtime

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/runtime/build"
)

func (m *mesh) Deliver(w http.ResponseWriter, r *http.Request, _ string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.delivered = append(m.delivered, r.Header.Get(api.ScheduleHeader))
	w.WriteHeader(http.StatusOK)
}

func TestOnlyTheBestHostKeepsTheSchedule(t *testing.T) {
	t.Setenv("PATH", t.TempDir()) // the host must not find the engine of this machine
	inMesh(t, Offer{Drivers: []string{"container"}, Capacity: 1, Cost: 5}, func(t *testing.T, m *mesh) {
		m.addHosts("a")
		v := &version{ID: "v1", Spec: webSpec(), Plan: build.Plan{Driver: "container"}}
		v.Spec.Min, v.Spec.Schedule = 0, "*/2 * * * *"
		must(t, m.replace("web", deployment{}, deployment{Current: v}, record.Note{}))
		timing.Pause(3 * time.Minute)
		m.shared.Hide(idOf("a"), true)
		timing.Pause(4 * time.Minute)
		m.mu.Lock()
		defer m.mu.Unlock()
		if got := fmt.Sprint(m.delivered); got != "[2000-01-01T00:04:00Z 2000-01-01T00:06:00Z]" {
			t.Errorf("calls: %s", got)
		}
	})
}

func TestSchedules(t *testing.T) {
	for text, valid := range map[string]bool{
		"30 4 * * mon": true, "@every 10m": true, "0 0 29 2 *": true, "0 0 30 2 *": false, "TZ=UTC": false, "* * *": false, " ": false,
	} {
		if _, err := parseSchedule(text); (err == nil) != valid {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestSevenIsSunday(t *testing.T) {
	for days, want := range map[string]string{"7": "0", "5-7": "5,6,0", "2,1-7/3": "2,1,4,0", "SAT-SUN": "6,0", "sun": "sun", "*/7": "*/7", "17": "17"} {
		if got := sundayAsZero("7 7 7 7 " + days); got != "7 7 7 7 "+want {
			t.Errorf("%s: %s", days, got)
		}
	}
}

func TestChangesShowNoSecret(t *testing.T) {
	old, next := webSpec(), webSpec()
	old.From, old.Price, old.Env = "https://ann:hush@git.example/a", 2, map[string]string{"A": "hush", "B": "hush", "SAME": ""}
	next.From, next.PerNode, next.Env = "https://ann:hush@git.example/b", true, map[string]string{"B": "", "C": "hush", "SAME": ""}
	wantText(t, changes(&old, &next), `[from: "https://git.example/a" → "https://git.example/b" per-node: not set → true `+
		`price: 2 → not set env A: removed env B: changed env C: added]`)
}

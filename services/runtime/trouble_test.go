package runtime

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
)

func TestCrashesOfAllHostsAddUpAndExpire(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.addHosts("a")
		m.obey()
		m.change("deployments", webRequest)
		wantCalm := func(when string) {
			if got := fmt.Sprint(m.Findings()); strings.Contains(got, "crashed") {
				t.Errorf("%s: %s", when, got)
			}
		}
		d, _ := m.deployment("web")
		m.say("a", "!web", fmt.Sprintf(`{"version":%q,"crashes":2}`, d.id()))
		wantCalm("after two crashes")
		m.troubles.noteCrash(d.Current, "exit status 7")
		wantText(t, m.Findings(), "crashed 3 times")
		wantText(t, m.api.Do("GET", "deployments", "").Body, "UTC: exit status 7")
		wantText(t, m.hosts().services(), "[web]")
		task.Sleep(t.Context(), calmTime+time.Second)
		wantCalm("later")
		m.troubles.noteCrash(d.Current, "exit status 7")
		m.change("deployments", webRequest)
		wantCalm("with a new version")
	})
}

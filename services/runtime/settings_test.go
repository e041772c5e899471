package runtime

import (
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route/routetest"
)

// obey lets the hosts pass each trial, and then run the version.
func (m *mesh) obey() {
	m.respond(func(host string, q request) reply {
		if q.Op == opBuild {
			m.runs(host, q.Version.ID, running)
		}
		return reply{Found: true}
	})
}

const graceful = `{"name":"web","from":"image:web","grace":"1m"}`

func TestSettingsNeedNoConfirmation(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.addHosts("a")
		m.obey()
		wantText(t, m.change("deployments", graceful).Version, "v1-")
		wantText(t, m.change("deployments", `{"name":"web","from":"image:web","protocol":"h2c"}`).Version, "v2-")
		wantText(t, m.change("deployments?confirm=true", graceful).Version, "v3-")
	})
}

func TestFounderLetsOthersGoAhead(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		for _, op := range []string{"born", "born-with-mounts"} {
			if a, err := m.answer(t.Context(), request{Op: op}, nil); !a.Found || err != nil {
				t.Errorf("%s: got %+v and %v", op, a, err)
			}
		}
	})
}

func TestDerivedNameStaysWithItsProject(t *testing.T) {
	source := func(from, path string) order {
		o := order{spec: spec(api.DefaultServiceSpec()), path: path}
		if o.spec.From = from; path != "" {
			o.spec.Upload = "blob"
		}
		return o
	}
	for _, c := range []struct {
		first, second order
		same          bool
	}{
		{source("index.js", "/shop/index.js"), source("index.js", "/shop/index.js"), true},
		{source("index.js", "/shop/index.js"), source("index.js", "/blog/index.js"), false},
		{source("index.js", ""), source("index.js", "/blog/index.js"), true}, // of an earlier release
		{source("https://a:b@git.example/shop.git#v1", ""), source("https://git.example/shop#v2", ""), true},
		{source("https://git.example/a#:api", ""), source("https://git.example/b#:api", ""), false},
		{source("https://git.example/a#:one/api", ""), source("https://git.example/a#:two/api", ""), false},
		{source("git@git.example:shop.git", ""), source("https://git.example/shop", ""), true},
		{source("file:///a/shop", ""), source("file:///b/shop", ""), false},
		{source("image:host:5000/shop:1", ""), source("image:host:5000/shop@sha256:0", ""), true},
		{source("image:a/shop", ""), source("image:b/shop", ""), false},
		{source("wiki:A/Shop", ""), source("wiki:A/Shop#0123abcd", ""), true},
		{source("wiki:A/Shop", ""), source("wiki:B/Shop", ""), false},
	} {
		err := refuseOtherProject(&version{Spec: c.first.spec, Path: c.first.path}, &c.second, routetest.Operator())
		if (err == nil) != c.same {
			t.Errorf("%s, then %s %s: %v", c.first.spec.From, c.second.spec.From, c.second.path, err)
		}
	}
}

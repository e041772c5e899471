package runtime

import "testing"

func TestH2CNeedsItsCapability(t *testing.T) {
	const request = `{"name":"web","from":"image:web","protocol":"h2c"}`
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		must(t, NoteBirth(m.cfg.Store)) // as release 0.5.0 did
		m.addHosts("a")
		m.obey()
		m.lacking = []string{"old"}
		wantText(t, m.change("deployments?confirm=true", request).Error, "--protocol h2c: these nodes have not announced")
		m.lacking = nil
		wantText(t, m.change("deployments", request).Code, "confirm")
		wantText(t, m.change("deployments?confirm=true", request).Version, "v1-")
		wantText(t, m.active, "true")
	})
}

package mesh

import (
	"testing"
	"time"
)

// TestLostAdmission has a sponsor that knows a newcomer but has no commit about it, as after a restore.
func TestLostAdmission(t *testing.T) {
	for name, signed := range map[string]bool{"signed": true, "forged": false} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(1)
			w.tickEvery = TickEvery
			w.build(swarm{nodes: 2})
			w.assembleFirst(1)
			sponsor, newcomer := w.nodes[0], w.nodes[1]
			newcomer.disk.sponsor, newcomer.disk.joined = sponsor.id, true
			if signed {
				newcomer.disk.admission = fakeSig(sponsor.id, AdmissionBytes(newcomer.id))
			}
			newcomer.start()
			newcomer.save(sponsor.id)
			newcomer.core.Learn(w.now, sponsor.core.Known(), sponsor.core.Entries()...)
			sponsor.core.Learn(w.now, nil, newcomer.core.self().entry)
			saved := newcomer.save(zeroID)
			w.run(time.Minute)
			if w.failure != "" || sponsor.disk.has[saved] != signed {
				t.Errorf("the sponsor has the newcomer's save: %v, want %v. %s", sponsor.disk.has[saved], signed, w.failure)
			}
		})
	}
}

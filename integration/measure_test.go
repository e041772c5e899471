package integration

import (
	"encoding/json"
)

// traffic returns the bytes of IP, both directions together, that have passed
// a host's interface.
func (w *network) traffic(host string) int {
	w.t.Helper()
	var links []struct {
		Stats struct {
			RX, TX struct{ Bytes, Packets int }
		} `json:"stats64"`
	}
	if err := json.Unmarshal([]byte(w.sh("ip -n %s -s -j link show e0", w.space(host))), &links); err != nil || len(links) != 1 {
		w.t.Fatalf("counters of %s: %v", host, err)
	}
	const ethernet = 14
	s := links[0].Stats
	return s.RX.Bytes + s.TX.Bytes - ethernet*(s.RX.Packets+s.TX.Packets)
}

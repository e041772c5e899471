package services

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/erwik/erwik/internal/api"
)

// put takes an entry over, if it is newer than the known one.
func (g *gossip) put(in api.Announcement, known map[string]Listing) error {
	now := g.clock()
	l := Listing{App: in.App, Updated: now.Unix()}
	isBad := func(r rune) bool { return unicode.IsControl(r) || r == unicode.ReplacementChar }
	switch {
	case in.Address == "" || len(in.Address) > maxGossipText || strings.ContainsFunc(in.Address, func(r rune) bool { return isBad(r) || unicode.IsSpace(r) }):
		return refuse("address", "it is empty, too long or has spaces", "send HOST:PORT")
	case !validAddress(in.Address):
		return refuse("address", "no program can be there", "send HOST:PORT; only an IP address or a name with a dot may lack the port")
	case in.App == "":
		return refuse("app_name", "it is empty", "send the name of the program")
	case len(in.App) > maxGossipText || strings.ContainsFunc(in.App, isBad):
		return refuse("app_name", "it is too long or has control characters", fmt.Sprintf("use up to %d bytes", maxGossipText))
	case in.Updated != nil && (math.IsNaN(*in.Updated) || *in.Updated > float64(now.Add(maxAhead).Unix())):
		return refuse("last_update", "it is more than five minutes ahead", "correct the clock of the program")
	case in.Updated != nil:
		l.Updated = int64(max(*in.Updated, 0))
	}
	if l.Updated < now.Add(-goneTime).Unix() { // some programs never drop an entry
		return nil
	}
	if err := g.s.refuseReserved(in.App); err != nil {
		return err
	}
	if old, ok := known[in.Address]; ok && old.Updated >= l.Updated {
		return nil
	}
	g.mu.Lock()
	if at, found := g.removed[in.Address]; found && l.Updated <= at {
		g.mu.Unlock()
		return nil
	}
	if _, here := g.heard[in.Address]; !here && len(g.heard) >= maxGossipEntries {
		g.mu.Unlock()
		return &Refusal{http.StatusTooManyRequests, "too_many_instances", fmt.Sprintf("this node lists %d addresses of others", maxGossipEntries), "wait until old ones are gone"}
	}
	g.heard[in.Address] = l
	before := g.shared[in.Address]
	news := before.App != l.App || l.Updated-before.Updated >= int64(shareEvery/time.Second)
	if news {
		g.shared[in.Address] = l
	}
	g.mu.Unlock()
	if !news {
		return nil
	}
	text, err := json.Marshal(sharedListing{in.Address, g.peerAt(in.Address), l})
	if err != nil {
		return err
	}
	return g.s.cfg.Mesh.Set(Listings, listingKey(in.Address), text)
}

// peerAt returns HOST:PORT of the peer at a bare IP address, or "". Peers list themselves
// as /registry/get_ip names them, which is without their port.
func (g *gossip) peerAt(address string) string {
	for _, peer := range g.cfg.Peers {
		if host, _, _ := net.SplitHostPort(peer); host == address {
			return peer
		}
	}
	return ""
}

// validHost matches host names that could exist. The last part of a name is no number.
var validHost = regexp.MustCompile(`^(\w([\w-]{0,61}\w)?\.)*\w*[A-Za-z_]([\w-]{0,61}\w)?\.?$`)

// validAddress reports whether a program could be at an address: HOST:PORT, or only an IP
// address or a host name with a dot.
func validAddress(address string) bool {
	if _, err := netip.ParseAddr(address); err == nil {
		return true
	}
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	u, err := url.Parse(address)
	if err != nil || u.User != nil || strings.Trim(u.Path, "/") != "" || u.RawQuery != "" {
		return false
	}
	if port := u.Port(); port != "" {
		if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
			return false
		}
	}
	if _, err := netip.ParseAddr(u.Hostname()); err == nil {
		return true
	}
	return validHost.MatchString(u.Hostname()) && (u.Port() != "" || strings.Contains(u.Hostname(), "."))
}

func listingKey(address string) string {
	sum := sha256.Sum256([]byte(address))
	return base64.RawURLEncoding.EncodeToString(sum[:16])
}

// Announce takes one entry of the gossip interface over.
func (s *Services) Announce(body []byte) error {
	var in api.Announcement
	if err := json.Unmarshal(body, &in); err != nil {
		return refuse("body", err.Error(), `send {"address","app_name","last_update"} as JSON`)
	}
	return s.gossip.put(in, s.gossip.all())
}

// AnnounceAll takes a map of entries over, and returns why some were refused, by address.
func (s *Services) AnnounceAll(body []byte) (refused map[string]string, err error) {
	var all map[string]json.RawMessage
	if err := json.Unmarshal(body, &all); err != nil {
		return nil, refuse("body", err.Error(), `send {"HOST:PORT":{"app_name","last_update"}} as JSON`)
	}
	refused = make(map[string]string)
	known := s.gossip.all()
	for _, address := range slices.Sorted(maps.Keys(all)) {
		var in api.Announcement
		err := json.Unmarshal(all[address], &in)
		if in.Address = address; err == nil {
			err = s.gossip.put(in, known)
		}
		if err != nil && len(refused) < maxOnPage {
			refused[address[:min(len(address), maxGossipText)]] = err.Error()
		}
	}
	return refused, nil
}

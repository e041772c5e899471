package services

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/storage"
)

// A listed instance did not register: a page or another program names it. Nodes check and call it only if its
// address is in one of their networks.

// parseLine reads a line of a list, such as
//
//	echo http://10.0.0.5:9000 weight=2 check=/health
func parseLine(line string) (*Instance, error) {
	words := strings.Fields(line)
	if len(words) < 2 {
		return nil, refuse("line", "it has no name and address", "write: echo http://10.0.0.5:9000 weight=2 check=/health")
	}
	i := &Instance{Service: words[0], Weight: 1}
	if !validService.MatchString(i.Service) {
		return nil, refuse("service", "it is not a name for DNS", "use up to 63 of a-z, 0-9 and -")
	}
	address, guessed, err := parseAddress(words[1])
	if err != nil {
		return nil, refuse("address", err.Error(), "write http://, an IP address, a colon and the port")
	}
	i.Address, i.ID, i.portGuessed = address, address, guessed
	for _, option := range words[2:] {
		switch name, value, _ := strings.Cut(option, "="); name {
		case "weight":
			if i.Weight, err = strconv.Atoi(value); err != nil || i.Weight < 1 || i.Weight > maxWeight {
				return nil, refuse("weight", "it is no number in range", "use 1 to 100")
			}
		case "check":
			i.Check.HTTP = value
		default:
			return nil, refuse(option, "it has no meaning here", "use weight=2 and check=/health")
		}
	}
	return i, i.Check.normalize()
}

// parseAddress returns HOST:PORT of http://HOST:PORT, whose host is an IP address. A missing port is guessed to be 80.
func parseAddress(text string) (address string, guessed bool, err error) {
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" || u.Path != "" && u.Path != "/" {
		return "", false, errors.New("it is no plain address")
	}
	host, err := netip.ParseAddr(u.Hostname())
	if err != nil {
		return "", false, errors.New("its host is not an IP address")
	}
	return net.JoinHostPort(host.Unmap().String(), cmp.Or(u.Port(), "80")), u.Port() == "", nil
}

// ServiceOfLine returns the service that a line of a list is about.
func (s *Services) ServiceOfLine(line string) (service, address string, err error) {
	i, err := parseLine(line)
	if err != nil {
		return "", "", err
	}
	return i.Service, i.Address, nil
}

// SetList replaces the instances that a page lists. Wrong lines count for nothing.
func (s *Services) SetList(page, lines string) {
	var all []*Instance
	for line := range strings.Lines(lines) {
		if i, err := parseLine(line); err == nil && len(all) < maxOnPage {
			all = append(all, i)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	before := len(s.lists[page])
	if len(all)+before == 0 {
		return
	}
	others := -before
	for _, list := range s.lists {
		others += len(list)
	}
	if all = all[:min(len(all), maxOnPages-others)]; len(all) > 0 {
		s.lists[page] = all
	} else {
		delete(s.lists, page)
	}
	s.listed++
	s.listChanged.Notify()
}

// addListed adds the instances of lists to the registered ones.
func (s *Services) addListed(now map[string][]*Status, results map[string][]*result) {
	seen := make(map[string]bool) // services, and addresses after their service
	direct := make(map[string]*Instance)
	gossiped, _ := s.gossip.instances()
	for _, i := range append(s.listedOnPages(), gossiped...) {
		if !seen[i.Service] {
			seen[i.Service] = true
			for _, st := range now[i.Service] {
				seen[i.Service+" "+st.Address], seen[i.Service+" "+st.outside] = true, true
			}
		}
		if id := i.Service + " " + i.Address; seen[id] || s.refuseReserved(i.Service) != nil {
			continue
		} else {
			seen[id] = true
		}
		key := keyOf(storage.NodeID{}, i.Service, i.Address)
		st := &Status{Instance: *i, State: Unknown, key: key, listed: true, outside: i.Address}
		st.judge(results[key])
		if s.inNets(i.Address) {
			st.owner, direct[key] = s.self, i
		} else if st.owner = st.checker; st.owner.IsZero() {
			st.Reason = "no node may call it; add its network with --service-net"
		}
		if i.portGuessed && st.State != Passing {
			st.Reason = strings.TrimPrefix(st.Reason+"; its address names no port, so 80 is assumed", "; ")
		}
		now[i.Service] = append(now[i.Service], st)
	}
	s.mu.Lock()
	s.direct = direct
	s.mu.Unlock()
}

func (s *Services) listedOnPages() (all []*Instance) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, page := range slices.Sorted(maps.Keys(s.lists)) { // of two lines about one address, all nodes use the same
		all = append(all, s.lists[page]...)
	}
	return all
}

// MayCall reports whether this node checks and calls a listed instance at HOST:PORT.
func (s *Services) MayCall(address string) bool { return s.inNets(address) }

// inNets reports whether the operator allows calls to HOST:PORT.
func (s *Services) inNets(address string) bool {
	a, err := netip.ParseAddrPort(address)
	return err == nil && slices.ContainsFunc(s.cfg.Nets, func(n netip.Prefix) bool { return n.Contains(a.Addr().Unmap()) })
}

// checksListed reports whether this node checks a listed instance. Of the nodes that could, the one with the highest
// hash goes on.
func (c *checks) checksListed(st *Status) bool {
	own := rendezvous(st.key, c.s.self)
	return c.s.inNets(st.Address) && !slices.ContainsFunc(st.checkers, func(by storage.NodeID) bool {
		other := rendezvous(st.key, by)
		return bytes.Compare(other[:], own[:]) > 0
	})
}

// rendezvous returns the rank of a node for a key (rendezvous hashing; Thaler and Ravishankar, 1998).
func rendezvous(key string, node storage.NodeID) [sha256.Size]byte {
	return sha256.Sum256(fmt.Append([]byte(key), string(node[:])))
}

package runtime

import (
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

var validDomain = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$`)

func (s *spec) checkDomains() error {
	if len(s.Hosts) > maxDomains {
		return api.BadRequest("host", "want at most %d names", maxDomains)
	}
	for _, name := range s.Hosts {
		_, notIP := netip.ParseAddr(name)
		if notIP == nil || len(name) > 253 || !validDomain.MatchString(name) || strings.HasSuffix(name, ".erwik") {
			return api.BadRequest("host", "%.70q: want a domain name such as shop.example.org, without a port, and not below .erwik", name)
		}
	}
	return nil
}

// maxAllowedHosts bounds the hosts that one script may fetch from.
const maxAllowedHosts = 50

// allowedHost matches a name or an IP address, with an optional port.
var allowedHost = regexp.MustCompile(`^([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?(:[1-9]\d{0,4})?|\[[0-9a-f:]{2,39}\]:[1-9]\d{0,4})$`)

func (s *spec) checkAllowedHosts() error {
	if len(s.AllowHosts) > maxAllowedHosts {
		return api.BadRequest("allow-host", "want at most %d hosts", maxAllowedHosts)
	}
	for _, host := range s.AllowHosts {
		if !allowedHost.MatchString(host) {
			return api.BadRequest("allow-host", "%.70q: want a host such as api.example.org or api.example.org:8443, without a scheme, path or *", host)
		}
	}
	return nil
}

// domains maps the names of --host to their services.
type domains map[string]string

// domainsOf gives a name that concurrent deployments have claimed to the first service in the alphabet.
func domainsOf(all map[string]deployment) domains {
	owners := make(domains)
	for _, service := range slices.Backward(slices.Sorted(maps.Keys(all))) {
		for _, name := range all[service].Current.Spec.Hosts {
			owners[name] = service
		}
	}
	return owners
}

// refuseTaken returns an error if another service has one of the names.
func (d domains) refuseTaken(s *spec) error {
	for _, name := range s.Hosts {
		if owner, taken := d[name]; taken && owner != s.Name {
			return api.Refuse(http.StatusConflict, "host_taken", "deploy that service without it first",
				"%s leads to the service %s", name, owner)
		}
	}
	return nil
}

// ServiceAt returns the service to which the Host of a request leads. The node's own names lead to none.
func (r *Runtime) ServiceAt(host string) (service string, ok bool) {
	owners := *r.domains.Load()
	if len(owners) == 0 {
		return "", false
	}
	name := strings.ToLower(strings.TrimSuffix((&url.URL{Host: host}).Hostname(), "."))
	service, ok = owners[name]
	return service, ok && !slices.Contains(r.cfg.OwnNames, name)
}

// Serves reports whether a name leads to a service.
func (r *Runtime) Serves(name string) bool {
	_, ok := r.ServiceAt(name)
	return ok
}

// lostDomains says which names of a service do not lead to it at this node, and why.
func (r *Runtime) lostDomains(s *spec) (reasons []string) {
	owners := *r.domains.Load()
	for _, name := range s.Hosts {
		if slices.Contains(r.cfg.OwnNames, name) {
			reasons = append(reasons, name+" is a name of the node "+r.cfg.Store.Name()+", which shows the wiki there")
		} else if owner, taken := owners[name]; taken && owner != s.Name {
			reasons = append(reasons, name+" leads to the service "+owner)
		}
	}
	return reasons
}

package node

import (
	"crypto/subtle"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/services/policy"
	"github.com/erwik/erwik/services/runtime"
)

// hosting is the role of a node in a farm. Its admins are guests on the machine, so it runs and calls nothing for them.
type hosting struct {
	host, secret string
	quota        uint64
}

// farmAddress stands for the farm, whichever address it has connected from.
const farmAddress = "127.0.0.1"

// InFarm makes the node a wiki of a farm, which proves itself with a secret.
func (s *Config) InFarm(host, secret string, quota uint64) {
	s.hosting, s.Proxies, s.NoWebhooks = hosting{host, secret, quota}, []string{farmAddress}, true
}

func (s *Config) hosted() bool { return s.hosting.host != "" }

var errHosted = api.Refuse(http.StatusForbidden, "farm", "use a node of your own",
	"the wikis of a farm have no runtime and no services")

// unlessHosted makes routes refuse all changes in a farm.
func (s *Config) unlessHosted(routes []route.Route) []route.Route {
	for i := range routes {
		if s.hosted() && routes[i].Method != http.MethodGet {
			routes[i].Handler.Serve = func(route.Call) error { return errHosted }
		}
	}
	return routes
}

func (s *Config) evaluator() policy.Evaluator {
	if s.hosted() { // as if the script had no functions
		return func(string, string, []byte) ([]byte, error) { return nil, nil }
	}
	return runtime.Evaluate
}

// interceptor is the gateway or, in a farm, the guard that lets only the farm and the operator in.
func (n *Node) interceptor() route.Interceptor {
	if !n.cfg.hosted() {
		return registry.Gateway(namingProxy{deferringProxy{n.services, n.broker}, n.runtime}, n.toll.Identify, n.gate)
	}
	return func(front route.Front, w http.ResponseWriter, r *http.Request) bool {
		if subtle.ConstantTimeCompare([]byte(r.Header.Get(api.FarmHeader)), []byte(n.cfg.hosting.secret)) == 1 {
			r.RemoteAddr = farmAddress + ":0"
			n.funding.hear(r.Header)
		} else if !front.Principal(r).Can(authz.Operate) {
			http.Error(w, "this port is for other nodes; the wiki is at "+n.cfg.hosting.host, http.StatusMisdirectedRequest)
			return true
		}
		return false
	}
}

package lab

import (
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// stateSite lets some nodes state a site, such as e1,e2=town. Call it before a node starts.
func (l *lab) stateSite(option string) error {
	names, site, found := strings.Cut(option, "=")
	if !found {
		return OptionError{fmt.Errorf("--mesh-site %q: want nodes and their site, such as e1,e2=town", option)}
	}
	if err := api.CheckSiteName(site); err != nil {
		return OptionError{fmt.Errorf("--mesh-site %q: the name of the site: %w", option, err)}
	}
	for name := range strings.SplitSeq(names, ",") {
		if !slices.Contains(l.names, name) {
			return OptionError{fmt.Errorf("--mesh-site %q: there is no node %q; the nodes are %s", option, name, strings.Join(l.names, ", "))}
		}
		if l.sites[name] != "" {
			return OptionError{fmt.Errorf("--mesh-site %q: %s is at the site %q already", option, name, l.sites[name])}
		}
		l.sites[name] = site
	}
	return nil
}

// apart reports whether a line or a distance lies between two nodes, or they state different sites. The earlier node comes first.
func (l *lab) apart(a, b string) bool {
	stated := l.sites[a] != "" && l.sites[b] != ""
	return l.wires[a+"-"+b].line != nil || l.isFar(a, b) || stated && l.sites[a] != l.sites[b]
}

// hasSites reports whether the mesh may lack some links.
func (l *lab) hasSites() bool {
	for link := range l.wires {
		if a, b, _ := strings.Cut(link, "-"); l.apart(a, b) {
			return true
		}
	}
	return len(l.sites) > 0
}

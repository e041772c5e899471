package server

import "net/http"

// GitURL returns the address of the git repository, as a client reaches it.
func GitURL(r *http.Request) string {
	scheme := "http://"
	if Secure(r) {
		scheme = "https://"
	}
	return scheme + r.Host + "/wiki.git"
}

// GitStatus is the state of the git branch main.
type GitStatus struct {
	Main      string   // the newest commit, or empty
	Decisions uint64   // number of the last decision about it
	Deferred  bool     // this node builds the branch at its first use; Main is empty if it is not known
	Voter     bool     // this node takes part in the decisions
	Voters    []string // names of the nodes that do, as far as this one knows
	Leader    string   // the one that proposes decisions, or empty
	Term      uint64   // how often a leader was elected
	Waits     bool     // most voters can't be reached, so the branch gets no new edits
	Carried   bool     // the decisions come by stick
	Problem   string   // why this node does not serve git, or empty
}

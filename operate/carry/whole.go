package carry

// Once a newcomer with access rules is admitted, the whole mesh serves nothing until it has those rules. That could take
// weeks of trips, or never end. So the sponsor admits such a node only from a stick that has all of its commits.

const needsWholeWiki = "it brings access rules along, so one stick must hold all of its pages; files can follow"

// bringsRules reports whether this node is such a newcomer.
func (v *visit) bringsRules() bool {
	return v.joining != nil && v.cfg.Greeter.MustPrecede(v.joining.Greeting)
}

// endCommits writes an empty part, which says that the commits are whole, and in how many parts.
func (w *writer) endCommits() error {
	w.header.Parts = 1
	defer func() { w.header.Parts = 0 }()
	for _, f := range w.files {
		if f.Kind == kindCommits {
			w.header.Parts++
		}
	}
	return w.write(kindCommits, nil, nil)
}

// wouldStopServing reports whether this node would wait for rules that the stick lacks, if it admitted the node of a state.
func (v *visit) wouldStopServing(s *state) bool {
	if !v.cfg.Greeter.MustPrecede(s.Brings) || v.cfg.Greeter.HoldsRules(s.Brings) {
		return false
	}
	intact, wanted := 0, 0
	for _, f := range v.stick.files { // the rules precede their commits
		if f.err != nil || f.writer != s.Node || f.Counter != s.Counter || f.Kind != kindRules && f.Kind != kindCommits {
			continue
		}
		if _, ok := v.stick.body(f); ok && f.Kind == kindCommits && !v.lacksRules(f) {
			intact++
			wanted = max(wanted, f.Parts)
		}
	}
	return wanted == 0 || intact < wanted
}

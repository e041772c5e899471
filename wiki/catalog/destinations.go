package catalog

// maxDestinations bounds the results that are remembered. Pages are looked up by name, so older results
// are mostly those of folders that are done.
const maxDestinations = 2000

// destinations remembers where targets lead, because the pages of a folder have many in common, and one link may
// ask for its target several times. It is valid until a name or an alias comes or goes.
type destinations map[writtenTarget]destination

// writtenTarget is all that decides where a target leads in the index.
type writtenTarget struct {
	folder, target string
	wiki, file     bool
}

type destination struct {
	name      string
	image, ok bool
}

func (d destinations) add(written writtenTarget, to destination) {
	if len(d) == maxDestinations {
		clear(d)
	}
	d[written] = to
}

// remembering are links that look up each target once. What access rules narrow is not remembered, because that
// depends on the page, and not only on its folder.
type remembering struct {
	*links
	folder string
	known  destinations
}

// remember wraps the result of indexedLinks. The caller holds the lock.
func (g *graph) remember(l *links) *remembering {
	if g.destinations == nil {
		g.destinations = make(destinations)
	}
	return &remembering{l, l.from.Folder(), g.destinations}
}

// Resolve implements markdown.Links.
func (r *remembering) Resolve(target string, wiki bool) (string, bool) {
	written := writtenTarget{folder: r.folder, target: target, wiki: wiki}
	to, found := r.known[written]
	if !found {
		to.name, to.ok = r.links.Resolve(target, wiki)
		r.known.add(written, to)
	}
	return to.name, to.ok
}

// File implements markdown.Links.
func (r *remembering) File(target string, wiki bool) (name string, image, ok bool) {
	written := writtenTarget{folder: r.folder, target: target, wiki: wiki, file: true}
	to, found := r.known[written]
	if !found {
		to.name, to.image, to.ok = r.links.File(target, wiki)
		r.known.add(written, to)
	}
	return to.name, to.image, to.ok
}

package markdown

import "strings"

// This file finds what an embed or a picture shows. Views, the index of links and renames all ask here, and so agree.

// shown is what an embed or a picture shows. Its name is empty if nothing fits.
type shown struct {
	name string
	part string // "#" and a heading or a part of a file, as it was written; or nothing
}

func isFile(name string) bool { return strings.HasPrefix(name, filesAddress[1:]) }

// shows returns what an embed or a picture shows, and nothing for other links.
func (r Reference) shows(links Links) shown {
	if !r.Embed {
		return shown{}
	}
	if preferred := r.preferred(links); preferred.name != "" {
		return preferred
	}
	return r.firstFit(links)
}

// preferred returns what access rules put in the place of the first fit, if anything.
func (r Reference) preferred(links Links) shown {
	if !r.Wiki && strings.Contains(r.Target, "/") {
		return shown{}
	}
	written, _ := splitTarget(r.Target)
	narrowed := links.Narrow(written, func(among Links) string { return r.firstFit(among).name })
	if narrowed == nil {
		return shown{}
	}
	return r.firstFit(narrowed)
}

// firstFit goes by names alone, in the order of [embedParser]: files come before pages.
func (r Reference) firstFit(links Links) shown {
	file, isImage, ok := links.File(r.Target, r.Wiki)
	if ok && links.Exists(file) {
		return shown{name: file}
	}
	if !r.Wiki {
		return shown{}
	}
	if base, _, hasPart := strings.Cut(r.Target, "#"); hasPart && looksLikeFile(base) {
		file, isImage, ok = links.File(base, true)
		if ok && links.Exists(file) {
			return shown{file, r.Target[len(base):]}
		}
	}
	if !ok || isImage {
		return shown{}
	}
	for name, heading := range readings(r.Target) {
		if page, ok := links.Resolve(name, true); ok && links.Exists(page) {
			return shown{page, heading}
		}
	}
	return shown{}
}

// preferred is [Reference.preferred] for an embed or a picture of the text.
func (s *renderState) preferred(target string, wiki bool) shown {
	s.budget.spend(costNode * strings.Count(target, "#")) // each is another reading
	found := Reference{Target: target, Wiki: wiki}.preferred(s.links)
	if found.name == "" || !s.exists(found.name) {
		return shown{}
	}
	return found
}

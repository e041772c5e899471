package generator

import (
	"path"
	"strings"

	"go.yaml.in/yaml/v3"
)

// inspectMaterial follows the plugin meta of Material for MkDocs. top is the path of its file in the folder of all pages.
// The first to set draft decides: the front matter, or the files of that name, from the nearest folder up.
func inspectMaterial(site readFile, top string) rules {
	docs, name := path.Split(top)
	known := map[string]draftFlag{} // by folder
	holdsBack := func(p *sitePage) verdict {
		if !strings.HasPrefix(p.file, docs) {
			return verdict{}
		}
		if p.isTrue("draft") || p.isFalse("draft") {
			return flaggedVerdict(p)
		}
		for dir := path.Dir(p.file); ; dir = path.Dir(dir) {
			flag, found := known[dir]
			if !found {
				flag = readMetaFlag(site, path.Join(dir, name))
				known[dir] = flag
			}
			if flag.isSet || dir == path.Dir(top) || dir == "." {
				return verdict{isDraft: flag.isDraft}
			}
		}
	}
	return rules{holdsBack: holdsBack}
}

// readMetaFlag reads the YAML in file. One that cannot be read may say that its pages are drafts, so they are.
func readMetaFlag(site readFile, file string) draftFlag {
	text, _, err := site(file)
	if err != nil {
		return draftFlag{isSet: true, isDraft: true}
	}
	var meta struct{ Draft *bool }
	if yaml.Unmarshal([]byte(text), &meta) != nil {
		mayBeDraft := strings.Contains(text, "draft")
		return draftFlag{isSet: mayBeDraft, isDraft: mayBeDraft}
	}
	if meta.Draft == nil {
		return draftFlag{}
	}
	return draftFlag{isSet: true, isDraft: *meta.Draft}
}

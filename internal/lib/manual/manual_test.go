package manual

import (
	"reflect"
	"testing"
	"testing/fstest"
)

func TestGuidesAndSections(t *testing.T) {
	files := fstest.MapFS{
		"README.md":       {Data: []byte("# Manual\n| I want to | read |\n| try it | [The lab](operate/mesh.md#the-lab) |\n## Use\n| page | topics |\n| [A mesh](operate/mesh.md) | joining |\n")},
		"operate/mesh.md": {Data: []byte("# Mesh\n## The `lab`\n```sh\n# no heading\n```\n### More\nSee [the unit](../../deploy/a.service#x).\n## Next\n")},
	}
	guide, _ := Read(files, Topic("docs/Mesh.md"))
	want := "## The `lab`\n```sh\n# no heading\n```\n### More\nSee the unit (`deploy/a.service` in erwik's source).\n"
	if got := Section(guide, "the-lab"); got != want {
		t.Errorf("the section is %q", got)
	}
	if got := Section(guide, "no-heading"); got != "" {
		t.Errorf("a comment in code begins the section %q", got)
	}
	if _, found := Read(files, "../mesh"); found {
		t.Error("a path is a topic")
	}
	if got := Contents(files); !reflect.DeepEqual(got, []Part{{"Use", []Guide{{"mesh", "A mesh", "joining"}}}}) {
		t.Errorf("the contents are %v", got)
	}
	if got := Tasks(files); !reflect.DeepEqual(got, []Task{{"try it", Path + "/mesh#the-lab"}}) {
		t.Errorf("the tasks are %v", got)
	}
	if got := Command(Path + "/mesh#the-lab"); got != "erwik help mesh.md#the-lab" {
		t.Errorf("the command is %q", got)
	}
}

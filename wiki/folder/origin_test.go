package folder_test

import (
	"os"
	"testing"

	"github.com/erwik/erwik/wiki/page"
)

func TestRenameWithEdit(t *testing.T) {
	t.Parallel()
	const english, chinese = "The office closes in May.\n", "公司计划在明年九月关闭武汉办事处。\n"
	for _, stopped := range []bool{true, false} {
		s := share(t, map[string]string{"Plan.md": english, "计划.md": chinese, "Stays.md": "other words\n"})
		s.awaitPage("Plan", english)
		s.awaitPage("计划", chinese)
		s.awaitRest()
		if stopped {
			s.close()
		}
		s.must(os.Remove(s.path("Plan.md")))
		s.must(os.Remove(s.path("计划.md")))
		s.write("Aims.md", english+"Maybe.\n")
		s.write("目标.md", "据说"+chinese)
		if stopped {
			s.open()
		}
		s.awaitPage("Aims", english+"Maybe.\n")
		s.awaitPage("目标", "据说"+chinese)
		s.awaitMove("Plan", "Aims")
		s.awaitMove("计划", "目标")
	}
}

func TestRenamesOfEqualFiles(t *testing.T) {
	t.Parallel()
	renameEqualFiles(t, "")
	renameEqualFiles(t, "more\n")
}

func renameEqualFiles(t *testing.T, added string) {
	const text = "Nothing has been entered yet.\n"
	for _, moves := range []map[page.Name]page.Name{
		{"Acme/Offer 2026": "Acme/Offer 2027", "Zeta/Offer 2027": "Zeta/Offer 2028"},
		{"todo/a": "done/a", "done/b": "archive/b"},
		{"张三报价": "张三报价单", "李四报价": "李四报价单"},
	} {
		s := share(t, map[string]string{"Stays.md": "other words\n"})
		for from := range moves {
			s.write(string(from)+".md", text)
			s.awaitPage(from, text)
		}
		s.awaitRest()
		s.close()
		for from, to := range moves {
			s.must(os.Remove(s.path(string(from) + ".md")))
			s.write(string(to)+".md", text+added)
		}
		s.open()
		for from, to := range moves {
			s.awaitMove(from, to)
		}
	}
}

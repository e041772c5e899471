package folder_test

import (
	"os"
	"testing"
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

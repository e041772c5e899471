package volume

import (
	"errors"
	"fmt"
	"os"
	"testing"
)

func TestSeedCountsOnce(t *testing.T) {
	d := Dir(t.TempDir())
	for _, text := range []string{"first", "second"} {
		source := t.TempDir()
		if err := errors.Join(os.WriteFile(source+"/a", []byte(text), 0o600), d.Seed("public/uploads", source)); err != nil {
			t.Fatal(err)
		}
	}
	if text, err := os.ReadFile(d.Path("public/uploads/a")); string(text) != "first" || d.IsEmpty() {
		t.Errorf("%q, %v", text, err)
	}
}

func TestFailedReleasesPushOutNoOther(t *testing.T) {
	d := Dir(t.TempDir())
	err := errors.Join(d.NoteRelease(Release{"v1", ""}), d.NoteRelease(Release{"v2", "no"}), d.NoteRelease(Release{"v3", "no"}))
	all, readErr := d.Releases()
	if err := errors.Join(err, readErr); err != nil || fmt.Sprint(all) != "[{v1 } {v3 no}]" || !d.IsEmpty() {
		t.Errorf("%v, %v", all, err)
	}
}

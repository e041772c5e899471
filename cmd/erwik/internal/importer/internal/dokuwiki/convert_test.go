//go:build foreign

package dokuwiki

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/oldwiki"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/oldwiki/oldwikitest"
)

func read(t *testing.T, files fstest.MapFS, conf ...string) *oldwikitest.Wiki {
	t.Helper()
	w := oldwikitest.New(t, "")
	if err := Read(t.Context(), files, ".", folderOf(conf...), w.Wiki, func(int, int) {}); err != nil {
		t.Fatal(err)
	}
	return w
}

func want(t *testing.T, got, want string) {
	t.Helper()
	if got, want = strings.TrimSpace(got), strings.TrimSpace(want); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestHistory(t *testing.T) {
	files := folderOf(
		"pages/club/a.txt", "three", "attic/club/a.100.txt.gz", "one", "attic/club/a.200.txt", "two",
		"attic/club/a.300.txt.gz", "three", "attic/club/a.250.txt.bz2", "damaged",
		"meta/club/a.changes", "100\t192.0.2.7\tC\tclub:a\tann\tcreated\t\n200\t192.0.2.8\tE\tclub:a\t\t\t\r\n300\t::1\te\tclub:a\tbob\ttypo\n",
		"pages/old.txt", "new", "attic/old.100.txt.gz", "old", "meta/old.changes", "100\t::1\tC\told\tann\t\n200\t::1\tE\told\tbob\t\n",
		"pages/outside.txt", "by hand", "attic/outside.100.txt.gz", "first",
		"pages/latin.txt", "M\xf6we", "attic/gone.100.txt.gz", "secret",
		"media/club/m%C3%B6we.png", "", "media/.htaccess", "", "media_attic/x.1.png", "", "index/page.idx", "")
	w := read(t, files)
	pages := w.Histories(t)
	want(t, oldwikitest.Log(pages["club/a"]), "100 ann (created): one\n200 anonymous (): two\n300 bob (typo): three")
	want(t, oldwikitest.Log(pages["old"]), "100 ann (): old\n200 bob (): new")
	want(t, oldwikitest.Log(pages["outside"]), "100  (): first\n101  (): by hand")
	want(t, pages["latin"][0].Text, "Möwe")
	want(t, w.Lines(), `
club:a drops 1 revisions that cannot be read
gone is skipped: deleted page
pages/latin.txt drops 1 encodings other than UTF-8, which were read as Windows-1252`)
	if !slices.Equal(w.Files, []oldwiki.File{{Name: "club/möwe.png", Path: "media/club/m%C3%B6we.png"}}) {
		t.Errorf("files: %v", w.Files)
	}
}

func TestMarkup(t *testing.T) {
	pairs := []string{
		"pages/start.txt", "", "pages/club/gruesse_moewen.txt", "", "pages/boats/boats.txt", "",
		"pages/%E4%B8%AD%E6%96%87.txt", "", "media/club/map.png", "",
	}
	for i, example := range examples {
		pairs = append(pairs, fmt.Sprintf("pages/club/%d.txt", i), example[0])
	}
	pages := read(t, folderOf(pairs...)).Histories(t)
	for i, example := range examples {
		want(t, pages[fmt.Sprint("club/", i)][0].Text, strings.ReplaceAll(example[1], "´", "`"))
	}
}

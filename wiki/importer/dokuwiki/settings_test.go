package dokuwiki

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

func php(name, value string) string { return fmt.Sprintf("<?php\n$conf['%s'] = '%s';\n", name, value) }

const local = `<?php
/* $conf['sepchar'] = '.'; */
$conf['title'] = 'Ann\'s // wiki; $conf["useslash"] = 1;';
$conf["start"]="Index"; // it's the first
# $conf['start'] = 'old';
$conf['plugin']['x']['syntax'] = 'md';
$conf['autoplural'] = TRUE;
$conf['syntax'] = 'creole';
$conf['fnencode'] = getenv('NAMES');
$conf['deaccent'] = 0 ?>`

func TestReadSettings(t *testing.T) {
	got, wanted := defaultSettings(), defaultSettings()
	maps.Copy(wanted, settings{"start": "Index", "autoplural": "1", "deaccent": "0"})
	if ignored := got.apply(local); !maps.Equal(got, wanted) || !slices.Equal(ignored, []string{"syntax", "fnencode"}) {
		t.Errorf("got %v, and ignored %v", got, ignored)
	}
	files := folderOf("pages/start.txt", "a", "pages/index.txt", "b")
	w := read(t, files, "local.php", local)
	want(t, w.StartPage, "index")
	if !strings.Contains(w.Lines(), `"syntax" in conf/local.php`) {
		t.Error(w.Lines())
	}
	want(t, read(t, files, "local.php", local, "local.protected.php", php("start", "start")).StartPage, "start")
}

func TestClosed(t *testing.T) {
	files := folderOf("pages/start.txt", "a", "pages/board/pay.txt", "b", "pages/user/ann/a.txt", "c", "media/scans/a.png", "")
	for rules, closed := range map[string]string{
		"# <?php exit()?>\n*\t@ALL\t1 # all\r\n":     "",
		"* @user 8":                                  "/",
		"* @ALL 0\nstart @ALL 1":                     "/",
		"* @ALL 1\nboard:* @ALL 0\nboard:* @board 8": "board",
		"* @ALL 1\nboard:pay @guests 0":              "board/pay",
		"* @ALL 1\nboard:* @ALL 1\nboard:* bob 0":    "",
		"* @ALL 1\nscans:* @ALL 0\nempty:* @ALL 0":   "scans",
		"* @ALL 1\nuser:%USER%:* @ALL AUTH_NONE":     "user",
		"* @ALL 1\nboard:*,@ALL,0":                   "/",
	} {
		want(t, strings.Join(read(t, files, rulesFile, rules).Closed, " "), closed)
	}
	want(t, strings.Join(read(t, files, rulesFile, "* @ALL 0", "local.php", php("useacl", "0")).Closed, " "), "")
	want(t, strings.Join(read(t, files, "local.php", php("useacl", "1")).Closed, " "), "/")
}

func FuzzConf(f *testing.F) {
	f.Add(local, "* @ALL 1\nboard:* @ALL 0")
	f.Fuzz(func(t *testing.T, settings, rules string) {
		w := read(t, folderOf("pages/board/pay.txt", "a"), "local.php", settings, rulesFile, rules)
		if len(w.Pages) != 1 || slices.Contains(w.Closed, "") {
			t.Errorf("%d pages, of which %q are closed", len(w.Pages), w.Closed)
		}
	})
}

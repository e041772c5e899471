package node

import (
	"html"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

var (
	listedFile      = regexp.MustCompile(`<a class="t" href="/-/files/([^"?]*)\?history"`)
	listedSubfolder = regexp.MustCompile(`<a class="t" href="[^"]*">([^<]*)</a><small>(\d+) files?</small>`)
)

// checkFileLists compares what the screens of folders and of deleted files list with what their reader can open.
func (m *leakModel) checkFileLists(at *site, who string) {
	root, reader := at.as["root"], at.as[who]
	var want []string
	for _, file := range decoded[api.List[api.File]](m.t, root.want(200, "GET", "files?limit=1000", "")).Items {
		if reader.send("HEAD", "/-/files/"+file.Path, "").Code == 200 {
			want = append(want, file.Path)
		}
	}
	got := m.filesBelow(reader, "")
	slices.Sort(got)
	if !slices.Equal(got, want) {
		m.fail("the folders of %s list %q, want %q", who, got, want)
	}
	for _, name := range filesIn(reader.send("GET", "/-/deleted?files", "").Body.String()) {
		if !slices.Contains(m.readersAt(at, "-/files/"+name), who) {
			m.fail("%s learns of the deleted file %s", who, name)
		}
	}
}

// filesBelow walks through the screens of a folder and its subfolders, and checks their counts.
func (m *leakModel) filesBelow(reader caller, folder string) []string {
	screen := reader.send("GET", "/-/pages?in="+folder, "").Body.String()
	files := filesIn(screen)
	for _, row := range listedSubfolder.FindAllStringSubmatch(screen, -1) {
		subfolder := path.Join(folder, html.UnescapeString(row[1]))
		below := m.filesBelow(reader, subfolder)
		if len(below) == 0 && reader.mount().describe(subfolder) == nil && reader.token() != "" {
			m.fail("%s is listed, but its reader has no such folder on the drive", subfolder)
		}
		if row[2] != strconv.Itoa(len(below)) {
			m.fail("%s is said to have %s files, but lists %s", subfolder, row[2], strings.Join(below, ", "))
		}
		files = append(files, below...)
	}
	return files
}

func filesIn(screen string) []string {
	return api.Map(listedFile.FindAllStringSubmatch(screen, -1), func(row []string) string { return row[1] })
}

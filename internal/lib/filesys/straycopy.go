// This file recognises the copies of a page's file that editors and sync programs leave behind.
//
// Access rules go by names, so the rule of the page Pay does not cover Pay.md.bak. Such a copy may hold somebody's only
// edit, and a name can mislead, so whoever leaves one out must say so.

package filesys

import (
	"path"
	"regexp"
	"strings"
)

// The patterns of the marks that programs put between the name of a page and its ending.
const (
	syncthingMark = `\.sync-conflict-\d{8}-\d{6}.*`
	ownCloudMark  = `_conflict-\d{8}-\d{6}.*`
	// Dropbox, Nextcloud and Seafile add a remark, which Dropbox translates.
	remarkMark = `\(.*(conflicted copy|SFConflict|in Konflikt stehende Kopie|copie en conflit|copia conflictiva|copia en conflicto).*\).*`

	// A title could have one of these too, so they count only behind the name of a page. They are the marks of git mergetool,
	// Resilio Sync and rclone, and any other that has the word "conflict" beside a date or alone in brackets.
	weakMarks = `(?-i:_(BACKUP|BASE|LOCAL|REMOTE))_\d+|\.conflict\d*| ?[(\[]conflict(ed)?[ \d]*[)\]]|` +
		` ?\((conflict_on_|.*冲突副本).*\)|_.*\d{4}_\w*conflict`

	endingPattern = `\.(md|markdown)`
)

var (
	pageEnding   = regexp.MustCompile(`(?i)` + endingPattern)
	conflictCopy = regexp.MustCompile(`(?i).(` + syncthingMark + `|` + ownCloudMark + `|` + remarkMark + `)` + endingPattern + `$`)
	weaklyMarked = regexp.MustCompile(`(?i)^(?:` + weakMarks + `)` + endingPattern + `$`)
	// nodeMark is the remark in the name of a conflicted copy that a node has written.
	nodeMark = regexp.MustCompile(` \(conflicted copy( \d+)?, [^()/]*\)(\.[^./]*)?$`)
	// duplicateMark is what iCloud Drive, file managers and browsers add to a name that is taken.
	duplicateMark = regexp.MustCompile(`(?i)([^/])( \d{1,2}| ?\(\d{1,2}\)|( -)? copy( \d{1,2}| \(\d{1,2}\))?| \(copy( \d{1,2})?\))(\.[^./]+)$`)
	logseqBackup  = regexp.MustCompile(`(^|/)logseq/(bak|version-files)/`)
	// unrelated matches what follows ".md" by chance: in the endings .mdx, .mdb and .md5, and in a title such as "README.md tips.md".
	unrelated = regexp.MustCompile(`(?i)^([xb5]| .*` + endingPattern + `)$`)
)

// OriginalOfCopy returns the path of the file beside which a node has written the conflicted copy at the path file, or "" for
// another file.
func OriginalOfCopy(file string) string {
	if !strings.Contains(file, " (conflicted copy") || !nodeMark.MatchString(file) {
		return ""
	}
	return nodeMark.ReplaceAllString(file, "$2")
}

// OriginalOfDuplicate returns "Pay.md" for paths such as "Pay 2.md" and "Pay copy.md", and "" for others. Ordinary titles have
// such names too, as "Chapter 2.md" does, so [DescribeStrayCopy] passes them.
func OriginalOfDuplicate(file string) string {
	at := duplicateMark.FindStringSubmatchIndex(file)
	if at == nil {
		return ""
	}
	return file[:at[3]] + path.Ext(file)
}

// DescribeStrayCopy returns what file looks like, such as "a copy of Pay.md", or "" for an ordinary file. file is a path with
// slashes. isPage reports whether the path of a Markdown file in the same directory is, or has been, that of a page.
func DescribeStrayCopy(file string, isPage func(file string) bool) string {
	dir, name := path.Split(file)
	if logseqBackup.MatchString(dir) {
		return "one of Logseq's backups"
	}
	if conflictCopy.MatchString(name) {
		return "a conflict copy of a page"
	}
	if original := OriginalOfCopy(name); original != "" {
		return "a conflicted copy of " + original
	}
	for at := range name {
		if weaklyMarked.MatchString(name[at:]) && isPage(dir+name[:at]+path.Ext(name)) {
			return "a conflict copy of a page"
		}
	}
	if stem, found := strings.CutSuffix(name, ".bak"); found && isPage(dir+stem+".md") {
		return "a copy of " + stem + ".md"
	}
	for _, ending := range pageEnding.FindAllStringIndex(name, -1) {
		extended := name[:ending[1]]
		addition := strings.TrimPrefix(name, extended)
		if addition != "" && !unrelated.MatchString(addition) && isPage(dir+extended) {
			return "a copy of " + extended
		}
	}
	return ""
}

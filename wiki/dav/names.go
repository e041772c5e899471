package dav

import (
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
)

// A path is the git path of a page or file, or the name of a folder. The top folder has the empty path.

// escapedDot stands for a dot at the front of a segment, which no name in the wiki may have. Imports write it so too.
const escapedDot = "%2E"

// parsePath returns the path that a decoded address of the drive names.
func parsePath(address string) (string, error) {
	rest := strings.Trim(strings.TrimPrefix(address, route.Drive), "/")
	if rest == "" {
		return "", nil
	}
	segments := strings.Split(rest, "/")
	for i, segment := range segments {
		if after, isHidden := strings.CutPrefix(segment, "."); isHidden && after != "" && after != "." {
			segments[i] = escapedDot + after
		}
	}
	path := strings.Join(segments, "/")
	if stem, isPage := strings.CutSuffix(path, storage.PageSuffix); isPage {
		name, err := page.ParseName(stem)
		return name.Path(), err
	}
	name, err := page.ParseFileName(path)
	return name.Path(), err
}

// titleOf returns what clients call the last segment of a path.
func titleOf(path string) string {
	title := page.Name(path).Title()
	if after, isHidden := strings.CutPrefix(title, escapedDot); isHidden && after != "" && after != "." {
		return "." + after
	}
	return title
}

// escapeAddress returns an address as it stands in XML.
func escapeAddress(address string) string { return (&url.URL{Path: address}).EscapedPath() }

// addressOf returns the decoded address of a path.
func addressOf(path string) string {
	if path == "" {
		return route.Drive
	}
	return addressOf(parentOf(path)) + "/" + titleOf(path)
}

func parentOf(path string) string { return page.Name(path).Folder() }

// inside returns how the paths in a folder begin.
func inside(folder string) string { return strings.TrimPrefix(folder+"/", "/") }

// isWithin reports whether a path is a folder or lies below it.
func isWithin(path, folder string) bool {
	return path == folder || strings.HasPrefix(path, inside(folder))
}

func isPage(path string) bool { return strings.HasSuffix(path, storage.PageSuffix) }

// nameOf returns the name by which rules and renames know the page or file at a path.
func nameOf(path string) string {
	if name, isPage := strings.CutSuffix(path, storage.PageSuffix); isPage {
		return name
	}
	return page.FilesFolder + path
}

var (
	// randomName matches the names under which Word, Excel, LibreOffice, GNOME, sed, Perl and Python save for a moment. They
	// do not tell of which file.
	randomName = lazyregexp.New(`^(.*\.tmp|[0-9A-F]{8}|\.goutputstream-\w+|(sed|XX)[0-9A-Za-z]{6}|tmp[a-z0-9_]{8}(\..*)?)$`)
	// scratchName matches other such names, beyond what a synced folder ignores: hidden files, backups, and parts.
	scratchName = lazyregexp.New(`^\.|(?i:\.(bak|partial|crswap))$|___jb_(tmp|old)___$`)
	// plainTitle matches a name with one ending of the usual length.
	plainTitle = lazyregexp.New(`^[^.]+\.\w{1,5}$`)
	// scratchFolder matches the folders in which macOS prepares a document.
	scratchFolder = lazyregexp.New(`\.sb-[0-9a-f]{8}-\w{6}$`)
	// sharedScratch matches the hidden folders in which systems collect files from anywhere on a drive.
	sharedScratch = lazyregexp.New(`^\.(Trash(es|-\d+)?|TemporaryItems)$`)
)

// looksTemporary reports whether programs use a name like that of path only for a while.
func looksTemporary(path string) bool {
	title := titleOf(path)
	return folder.IsTemporary(title) || randomName.MatchString(title) || scratchName.MatchString(title) || isInScratchFolder(path)
}

func isInScratchFolder(path string) bool {
	return strings.Contains(path, ".sb-") && slices.ContainsFunc(strings.Split(path, "/"), scratchFolder.MatchString)
}

// isRecycleBin reports whether a system would fill the folder at path from other folders, whose rules would not hold there.
func isRecycleBin(path string) bool {
	title := titleOf(path)
	return sharedScratch.MatchString(title) || strings.EqualFold(title, "$RECYCLE.BIN")
}

// isDisposable reports whether the file at a path never enters the wiki.
func isDisposable(path string) bool {
	title := titleOf(path)
	return folder.IsLock(title) || strings.HasPrefix(title, "._") || title == ".DS_Store"
}

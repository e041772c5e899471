package api

import (
	"fmt"

	"github.com/erwik/erwik/internal/lib/words"
)

// FileState says whether a node has the content of all files. The names of files travel with the pages, so equal
// commits prove nothing about it. A value that is none of the constants means [FilesUnknown].
type FileState string

// The states.
const (
	FilesAll      FileState = "all"
	FilesFetching FileState = "fetching" // some are missing, and it has room for them
	FilesSmall    FileState = "small"    // some are missing, and it has no room for all
	FilesUnknown  FileState = "unknown"  // it has not been heard of since the last upload
)

// Describe says for people what the state of another node means.
func (s FileState) Describe() string {
	switch s {
	case FilesAll:
		return "it has all files"
	case FilesFetching:
		return "files are still missing there"
	case FilesSmall:
		return "files are missing there, since it is a small node"
	}
	return "it is not known whether it has all files"
}

// DescribeEqualPages says for people how a node compares with another one that has the same commits.
func DescribeEqualPages(own, other FileState) string {
	if own == FilesAll && other == FilesAll {
		return "in sync"
	}
	return "same pages; " + other.Describe()
}

// OwnFileState returns the state of the node that has listed nodes.
func OwnFileState(nodes []Node) FileState {
	for _, n := range nodes {
		if n.State == "self" && n.FileState != "" {
			return n.FileState
		}
	}
	return FilesUnknown
}

// Copies says how many nodes have the pages and the files, as far as one node knows.
type Copies struct {
	Pages int `json:"pages"` // the nodes that are not copying the wiki
	Files int `json:"files"` // the nodes that are known to have all files
	// The names of the other nodes, by the reason.
	Copying  []string `json:"copying,omitempty"`
	Fetching []string `json:"fetching,omitempty"`
	Small    []string `json:"small,omitempty"`
	Unknown  []string `json:"unknown,omitempty"`
}

// CountCopies sums up the states of nodes.
func CountCopies(nodes []Node) Copies {
	var c Copies
	for _, n := range nodes {
		if n.Copying {
			c.Copying = append(c.Copying, n.Name)
		} else {
			c.Pages++
		}
		switch n.FileState {
		case FilesAll:
			c.Files++
		case FilesFetching:
			c.Fetching = append(c.Fetching, n.Name)
		case FilesSmall:
			c.Small = append(c.Small, n.Name)
		default:
			c.Unknown = append(c.Unknown, n.Name)
		}
	}
	return c
}

// FilesEverywhere reports whether each node is known to have all files.
func (c Copies) FilesEverywhere() bool { return len(c.Fetching)+len(c.Small)+len(c.Unknown) == 0 }

// Describe returns such as "Pages on 2 nodes, files on 1".
func (c Copies) Describe() string {
	if len(c.Unknown) > 0 {
		return fmt.Sprintf("Pages on %s, files on at least %d", words.Count(c.Pages, "node"), c.Files)
	}
	return fmt.Sprintf("Pages on %s, files on %d", words.Count(c.Pages, "node"), c.Files)
}

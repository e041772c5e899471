package geotag

import (
	"path"
	"strings"
)

// IsVideo reports whether a file's name is that of a video, in any format.
func IsVideo(name string) bool {
	switch strings.ToLower(path.Ext(name)) {
	case ".mp4", ".m4v", ".mov", ".3gp", ".3g2", ".webm", ".mkv", ".ogv", ".avi", ".mts", ".m2ts", ".mpg", ".mpeg", ".wmv":
		return true
	}
	return false
}

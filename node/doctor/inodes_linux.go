package doctor

import "syscall"

// lacksInodes reports whether a file system can hardly create another file. Some have no such limit, and report none.
func lacksInodes(dir string) bool {
	const needed = 100 // for a start, and some uploads
	var stat syscall.Statfs_t
	return syscall.Statfs(dir, &stat) == nil && stat.Files > 0 && stat.Ffree < needed
}

package filesys

import (
	"os"
	"syscall"
)

// CopyAttributes gives a new file the mode, owner, access list and extended attributes of the file old, which it will
// replace. It copies all that it may. The error names the rest, and the new file can be used in spite of it.
// Create that with the mode 0600: only a writable file takes extended attributes.
func CopyAttributes(root *os.Root, old string, to *os.File) error {
	from, err := root.OpenFile(old, os.O_RDONLY|syscall.O_NONBLOCK, 0) // a pipe may have taken its place
	if err != nil {
		return err
	}
	defer from.Close()
	return copyAttributes(from, to)
}

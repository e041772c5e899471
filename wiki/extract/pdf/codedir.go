package pdf

import (
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// sealName is the file with the names and checksums of the others. wazero checks
// only a part of what it loads, and a flipped bit elsewhere would make every PDF
// look damaged.
const sealName = "checksums"

// useCodeDir calls load, which reads code from dir or adds it there, and reports
// whether that worked. Damaged code is removed before, and replaced code after.
// Without hasRoom it does not fill an empty dir.
func useCodeDir(dir string, hasRoom bool, load func() error) bool {
	before := codeFiles(dir)
	seal, err := os.ReadFile(filepath.Join(dir, sealName))
	if err != nil || string(seal) != sealOf(dir, before) {
		before = nil
		if os.RemoveAll(dir) != nil || !hasRoom {
			return false
		}
	}
	if load() != nil {
		_ = os.RemoveAll(dir) // the next start tries again
		return false
	}
	if slices.Equal(codeFiles(dir), before) {
		return true
	}
	// What fails from here on costs only room, or another compilation.
	for _, name := range before {
		_ = os.Remove(filepath.Join(dir, name))
		_ = os.Remove(filepath.Join(dir, path.Dir(name))) // if it is empty
	}
	_ = os.WriteFile(filepath.Join(dir, sealName), []byte(sealOf(dir, codeFiles(dir))), 0o600)
	return true
}

// codeFiles lists the code in dir, where each version of wazero has a folder.
func codeFiles(dir string) []string {
	names, _ := fs.Glob(os.DirFS(dir), "*/*") // only a bad pattern is an error
	return names
}

// sealOf returns a line for each of the names in dir that can be read.
func sealOf(dir string, names []string) string {
	var seal strings.Builder
	for _, name := range names {
		file, err := os.Open(filepath.Join(dir, name))
		if err != nil {
			continue
		}
		sum := crc32.NewIEEE()
		if _, err := io.Copy(sum, file); err == nil {
			fmt.Fprintf(&seal, "%08x %s\n", sum.Sum32(), name)
		}
		file.Close()
	}
	return seal.String()
}

package snapshot

import (
	"crypto/sha256"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"sync"
)

// Program returns a function for the checksum of the running program, which it computes at its first call. Unlike a
// number, which somebody must remember to raise, the checksum changes with every change of the parser or its libraries.
func Program() func() ([]byte, error) {
	path, started, err := findProgram()
	return sync.OnceValues(func() ([]byte, error) {
		if err != nil {
			return nil, fmt.Errorf("find the program: %w", err)
		}
		return sumOf(path, started)
	})
}

func findProgram() (path string, info os.FileInfo, err error) {
	path = "/proc/self/exe" // it stays the same file during an upgrade
	info, err = os.Stat(path)
	if err == nil {
		return path, info, nil
	}
	path, err = os.Executable()
	if err != nil {
		return "", nil, err
	}
	info, err = os.Stat(path)
	return path, info, err
}

// sumOf returns the checksum of a file, if that is still the one from the start.
func sumOf(path string, started os.FileInfo) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	if !os.SameFile(info, started) || !info.ModTime().Equal(started.ModTime()) {
		return nil, errors.New("the program was replaced since its start")
	}
	sum := sha256.New()
	if id := buildID(file); id != nil { // it spares each start the reading of the whole program
		sum.Write(id)
		return sum.Sum(nil), nil
	}
	if _, err := io.Copy(sum, file); err != nil {
		return nil, err
	}
	return sum.Sum(nil), nil
}

// buildID returns the ID that the go command gives an ELF program: four hashes, the last of which is that of the
// content. It returns nil for other files, and for a fixed ID, which some build systems set.
func buildID(program io.ReaderAt) []byte {
	file, err := elf.NewFile(program)
	if err != nil {
		return nil
	}
	section := file.Section(".note.go.buildid")
	if section == nil {
		return nil
	}
	note, err := section.Data()
	if err != nil {
		return nil
	}
	return regexp.MustCompile(`[\w-]{20}(/[\w-]{20}){3}`).Find(note)
}

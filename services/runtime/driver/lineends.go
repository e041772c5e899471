package driver

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/services/runtime/stray"
)

// warnOfLineEnds names the scripts in a command that were saved on Windows. Linux takes the carriage return for a part
// of the interpreter's name, and the shell then says only "not found".
func warnOfLineEnds(log io.Writer, command []string, source *stray.Folder) {
	text := strings.Join(command, " ")
	for _, name := range slices.Sorted(maps.Keys(source.Before)) {
		if source.Before[name].Kind.IsRegular() && strings.Contains(text, name) && hasWindowsShebang(filepath.Join(source.Dir, name)) {
			fmt.Fprintf(log, "erwik: warning: %s has Windows line ends, so Linux cannot run it by its name; save it with LF\n", name)
		}
	}
}

func hasWindowsShebang(name string) bool {
	file, err := os.Open(name)
	if err != nil {
		return false
	}
	defer file.Close()
	line, _ := bufio.NewReader(file).ReadSlice('\n') // a line without an end is none
	return bytes.HasPrefix(line, []byte("#!")) && bytes.HasSuffix(line, []byte("\r\n"))
}

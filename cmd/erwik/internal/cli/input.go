package cli

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/erwik/erwik/internal/lib/words"
)

// Confirm asks on a terminal. Elsewhere the answer is no.
func (env *Env) Confirm(warning string) bool {
	if env.Keyboard() == nil {
		return false
	}
	fmt.Fprintf(env.Stderr, "warning: %s\nGo ahead? [y/N] ", warning)
	answer, _ := bufio.NewReader(env.Stdin).ReadString('\n')
	return strings.HasPrefix(strings.ToLower(answer), "y")
}

// Keyboard returns standard input if it is a terminal, or nil.
func (env *Env) Keyboard() *os.File {
	if f, ok := env.Stdin.(*os.File); ok && IsTerminal(f) {
		return f
	}
	return nil
}

// maxTextFile bounds a file with settings or a secret, in bytes.
const maxTextFile = 1 << 20

// ReadTextFile reads a file as UTF-8. It follows a byte order mark, because Windows PowerShell writes
// UTF-16. Without one, the bytes stay as they are: a secret may be binary.
func ReadTextFile(name string) (string, error) {
	file, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	return DecodeText(name, file)
}

func DecodeText(name string, file io.Reader) (string, error) {
	text, err := io.ReadAll(io.LimitReader(transform.NewReader(file, unicode.BOMOverride(transform.Nop)), maxTextFile+1))
	if len(text) > maxTextFile {
		return "", fmt.Errorf("%s: more than %s", name, words.Size(maxTextFile))
	}
	return string(text), err
}

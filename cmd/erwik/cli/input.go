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

// Confirm prints warning, asks whether to go ahead, and reports whether the user has said yes. If standard input is no
// terminal, it prints nothing and returns false, so that a script never waits for an answer.
func (env *Env) Confirm(warning string) bool { return env.Ask(warning, "Go ahead?") }

// Ask is [Env.Confirm] with a question of its own.
func (env *Env) Ask(warning, question string) bool {
	if env.Keyboard() == nil {
		return false
	}
	fmt.Fprintf(env.Stderr, "warning: %s\n%s [y/N] ", warning, question)
	answer, _ := bufio.NewReader(env.Stdin).ReadString('\n')
	return strings.HasPrefix(strings.ToLower(answer), "y")
}

// Keyboard returns standard input if it is a terminal, where a person can answer questions. For a pipe or a file it
// returns nil.
func (env *Env) Keyboard() *os.File {
	if f, ok := env.Stdin.(*os.File); ok && IsTerminal(f) {
		return f
	}
	return nil
}

// maxTextFile bounds a file with settings or a secret, in bytes.
const maxTextFile = 1 << 20

// ReadTextFile returns the content of the file name, which holds settings or a secret, as [DecodeText] reads it:
// converted to UTF-8 if it has a byte order mark.
func ReadTextFile(name string) (string, error) {
	file, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	return DecodeText(name, file)
}

// DecodeText reads file to its end. If the content begins with a byte order mark, it is converted to UTF-8, because
// Windows PowerShell writes UTF-16. Otherwise the bytes stay as they are, since a secret may be binary. It fails if the
// result exceeds maxTextFile bytes; name identifies the input in that error.
func DecodeText(name string, file io.Reader) (string, error) {
	text, err := io.ReadAll(io.LimitReader(transform.NewReader(file, unicode.BOMOverride(transform.Nop)), maxTextFile+1))
	if len(text) > maxTextFile {
		return "", fmt.Errorf("%s: more than %s", name, words.Size(maxTextFile))
	}
	return string(text), err
}

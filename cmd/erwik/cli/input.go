package cli

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/erwik/erwik/internal/lib/textfile"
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

// ReadTextFile returns the text of the file name, which holds settings or a password, as [ReadText] reads it.
func ReadTextFile(name string) (string, error) {
	file, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	return ReadText(name, file)
}

// ReadText reads file to its end, and returns its text as [textfile.Decode] does. Errors call the input name.
func ReadText(name string, file io.Reader) (string, error) {
	raw, err := readLimited(name, file)
	if err != nil {
		return "", err
	}
	text, err := textfile.Decode(raw)
	if err != nil {
		return "", fmt.Errorf("%s: %w", name, err)
	}
	return string(text), nil
}

// ReadSecretFile is [ReadTextFile] for a secret that may be binary, such as one from /dev/urandom.
func ReadSecretFile(name string) (string, error) {
	file, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	raw, err := readLimited(name, file)
	return string(textfile.Unchecked(raw)), err
}

func readLimited(name string, file io.Reader) ([]byte, error) {
	raw, err := io.ReadAll(io.LimitReader(file, maxTextFile+1))
	if len(raw) > maxTextFile {
		return nil, fmt.Errorf("%s: more than %s", name, words.Size(maxTextFile))
	}
	return raw, err
}

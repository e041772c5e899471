package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/storage/format"
)

// PrintWarnings writes each of warnings to standard error, on a line that begins with "warning:".
func (env *Env) PrintWarnings(warnings []string) {
	for _, warning := range warnings {
		fmt.Fprintln(env.Stderr, "warning:", warning)
	}
}

// Print writes the result of a command to standard output, formatted as by [fmt.Printf]. With --json it instead prints
// raw, the node's undecoded response, which preserves any fields that a newer node has added.
func (env *Env) Print(raw json.RawMessage, format string, args ...any) error {
	if env.JSON {
		return env.PrintJSON(raw)
	}
	_, err := fmt.Fprintf(env.Stdout, format, args...)
	return err
}

// PrintJSON writes v to standard output as indented JSON, whether or not --json is set.
func (env *Env) PrintJSON(v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return fmt.Errorf("encode: %w", err)
	}
	_, err = fmt.Fprintf(env.Stdout, "%s\n", text)
	return err
}

// Abbreviate returns the first ten digits of hash, which is how commands show commits and digests.
func Abbreviate(hash string) string { return hash[:min(len(hash), 10)] }

// ShortHash returns the first ten hexadecimal digits of commit, or "" if commit is nil.
func ShortHash(commit *format.Hash) string {
	if commit == nil {
		return ""
	}
	return Abbreviate(commit.String())
}

// LocalTime formats t for tables and messages: in the time zone of this machine, to the minute.
func LocalTime(t time.Time) string { return t.Local().Format("2006-01-02 15:04") }

// CopyLine describes in one line the progress c of a node that is copying the wiki from its neighbors. Both "erwik
// status" and "erwik serve" print that line.
func CopyLine(c *api.Copy) string {
	if c.Missing == 0 {
		return "waiting for the wiki: no neighbor has told yet what is missing here"
	}
	return "copying the wiki: " + c.String()
}

// WriteAtomically copies the reader's content to the named file, sets its permissions to mode, and returns the number
// of bytes. It writes a temporary file and renames it at the end, so after an error an earlier file of that name is
// unchanged. If mode admits only the owner, access is restricted before the first byte is written, also on Windows.
func WriteAtomically(name string, mode os.FileMode, from io.Reader) (n int64, err error) {
	file, err := os.CreateTemp(filepath.Dir(name), ".erwik-*")
	if err != nil {
		return 0, err
	}
	if isPrivate := mode&0o077 == 0; isPrivate {
		err = filesys.Restrict(file.Name())
	}
	if err == nil {
		n, err = io.Copy(file, from)
	}
	if err == nil {
		err = errors.Join(file.Chmod(mode), file.Sync())
	}
	if err = errors.Join(err, file.Close()); err == nil {
		err = os.Rename(file.Name(), name)
	}
	if err != nil {
		os.Remove(file.Name())
	}
	return n, err
}

// PrintNotes writes each of sentences to standard error, on a line that begins with "erwik:", as errors do.
func (env *Env) PrintNotes(sentences []string) {
	for _, sentence := range sentences {
		fmt.Fprintf(env.Stderr, "erwik: %s\n", sentence)
	}
}

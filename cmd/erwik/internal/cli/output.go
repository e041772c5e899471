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
	"github.com/erwik/erwik/storage"
)

func (env *Env) PrintWarnings(warnings []string) {
	for _, warning := range warnings {
		fmt.Fprintln(env.Stderr, "warning:", warning)
	}
}

// Print prints an answer as JSON if --json is set, otherwise as text.
func (env *Env) Print(raw json.RawMessage, format string, args ...any) error {
	if env.JSON {
		return env.PrintJSON(raw)
	}
	_, err := fmt.Fprintf(env.Stdout, format, args...)
	return err
}

func (env *Env) PrintJSON(v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return fmt.Errorf("encode: %w", err)
	}
	_, err = fmt.Fprintf(env.Stdout, "%s\n", text)
	return err
}

// Abbreviate returns the first digits of a commit hash.
func Abbreviate(hash string) string { return hash[:min(len(hash), 10)] }

// ShortHash is short for a commit that may be absent.
func ShortHash(commit *storage.Hash) string {
	if commit == nil {
		return ""
	}
	return Abbreviate(commit.String())
}

func LocalTime(t time.Time) string { return t.Local().Format("2006-01-02 15:04") }

func CopyLine(c *api.Copy) string {
	if c.Missing == 0 {
		return "waiting for the wiki: no neighbor has told yet what is missing here"
	}
	return "copying the wiki: " + c.String()
}

// WriteAtomically writes a file atomically.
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

func (env *Env) PrintNotes(sentences []string) {
	for _, sentence := range sentences {
		fmt.Fprintf(env.Stderr, "erwik: %s\n", sentence)
	}
}

//go:build linux

package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
)

const (
	sqliteFill = `CREATE VIRTUAL TABLE pages USING fts5(name, text, tokenize = 'porter unicode61');
INSERT INTO pages SELECT name, CAST(data AS TEXT) FROM fsdir('.') WHERE name LIKE '%.md';
`
	sqliteQuery = `SELECT name, snippet(pages, 1, '<mark>', '</mark>', '…', 28) FROM pages WHERE pages MATCH '%s' ORDER BY rank LIMIT 20;
SELECT '%s';
`
	sqliteEnd = "end of the results"
)

// timeSQLite indexes the pages of a folder with FTS5, and times queries. They must not contain apostrophes.
func timeSQLite(folder string, queries []string) (r result, err error) {
	defer os.Remove(folder + ".sqlite") // for the next round
	cmd := exec.Command("sqlite3", "-bail", folder+".sqlite")
	cmd.Dir, cmd.Stderr = folder, os.Stderr
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr); err != nil {
		return r, err
	}
	if err := cmd.Start(); err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, in.Close(), cmd.Wait()) }()
	if _, err := in.Write([]byte(sqliteFill)); err != nil {
		return r, err
	}
	lines := bufio.NewScanner(out)
	return timeQueries(queries, func(query string) error {
		if _, err := fmt.Fprintf(in, sqliteQuery, query, sqliteEnd); err != nil {
			return err
		}
		found := false
		for lines.Scan() && lines.Text() != sqliteEnd {
			found = true
		}
		if !found {
			return fmt.Errorf("SQLite finds nothing for %s", query)
		}
		return lines.Err()
	})
}

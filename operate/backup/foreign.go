package backup

import (
	"os"
	"path/filepath"
	"regexp"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// Backups of a node that this wiki has never had may mean that the data directory is lost. They may also be
// another wiki's in a shared directory, so they only get a warning.

var backupName = regexp.MustCompile(`^erwik-([^-]+)-(\d{8}T\d{6}Z)(?:\.incomplete)?\.backup$`)

// stored is a backup of any node. Its stamp sorts by time.
type stored struct{ name, stamp string }

// noteOthers looks for the backups of other nodes, and logs the first warning.
func (s *Schedule) noteOthers() {
	entries, _ := os.ReadDir(s.cfg.Dir) // list reports the error
	others := map[string]stored{}
	for _, entry := range entries { // sorted, so the newest comes last
		if match := backupName.FindStringSubmatch(entry.Name()); match != nil && match[1] != s.cfg.Node {
			others[match[1]] = stored{entry.Name(), match[2]}
		}
	}
	s.mu.Lock()
	s.others = others
	s.mu.Unlock()
	found := s.foreignFindings()
	if len(found) > 0 && !s.warned {
		s.cfg.Logger.Warn(found[0].Text, "next", found[0].Do)
	}
	s.warned = len(found) > 0
}

func (s *Schedule) foreignFindings() []api.Finding {
	s.mu.Lock()
	others := s.others
	s.mu.Unlock()
	if len(others) == 0 || s.cfg.Known == nil {
		return nil
	}
	if s.copying() { // it does not know yet which nodes the wiki has
		return nil
	}
	known, newest := s.cfg.Known(), stored{}
	for node, b := range others {
		if !known[node] && b.stamp+b.name > newest.stamp+newest.name {
			newest = b
		}
	}
	if newest.name == "" {
		return nil
	}
	return []api.Finding{{
		Level: api.LevelNote, About: "backup", Text: s.cfg.Dir + " has backups of a node that this wiki does not know, such as " + newest.name,
		Do: "if this node has lost its data, restart it with --join, or stop it, and:  erwik restore " +
			words.Quote(filepath.Join(s.cfg.Dir, newest.name)) + " --data " + words.Quote(s.cfg.Data+"-restored") +
			"  Otherwise give each wiki its own --backup-dir",
	}}
}

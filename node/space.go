package node

import "github.com/erwik/erwik/node/diskuse"

// openSpace starts the meter, which rests until doctor or the metrics ask it.
func (n *Node) openSpace() error {
	n.space = diskuse.NewMeter(n.store, n.cfg.Data, func() (dir string, bytes int64) {
		if n.backups == nil {
			return "", 0
		}
		return n.cfg.backupPlan().Dir, n.backups.Status().Bytes
	})
	n.run(n.space.Run)
	return nil
}

// boundsFiles reports whether the operator has chosen that this node fetches only some files.
func (s *Config) boundsFiles() bool { return s.FileSpace != nil }

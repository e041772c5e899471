package admin

import (
	"net/http"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/operate/backup"
)

const backupsPath = "/-/admin/backups"

// backups is the state of the node's schedule.
type backups struct {
	backup.Status
	backup.Plan
	HasSwitch, Hosted bool
}

func (s *Screens) backups() backups {
	return backups{s.Backups(), s.BackupPlan, s.SwitchBackups != nil, s.Hosted}
}

// IsFailing reports whether a backup should have been written, and was not.
func (b backups) IsFailing() bool { return !b.Off && (b.Failure != nil || time.Now().After(b.Overdue)) }

// IsCurrent reports whether the schedule runs, and has a backup.
func (b backups) IsCurrent() bool { return !b.Off && !b.IsFailing() && len(b.All) > 0 }

func (s *Screens) showBackups(c route.Call) error {
	return s.write(c, route.Page{Title: i18n.Mark("Backups")}, "backups", s.backups())
}

func (s *Screens) switchBackups(c route.Call) error {
	form, err := c.Form()
	if err != nil {
		return err
	}
	if form.Has("now") && !s.Hosted {
		s.RequestBackup() // the screen says if it takes none
		c.Redirect(backupsPath)
		return nil
	}
	if s.SwitchBackups == nil {
		return api.Refuse(http.StatusConflict, "operator", "ask whoever runs it", "the operator decides about the backups of this node")
	}
	if err := s.SwitchBackups(!form.Has("off")); err != nil {
		return err
	}
	c.Redirect(backupsPath)
	return nil
}

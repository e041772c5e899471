package node

import (
	"cmp"
	"context"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/node/admin"
	"github.com/erwik/erwik/operate/backup"
	"github.com/erwik/erwik/team/brand"
)

func (n *Node) openBrand() error {
	n.brand = brand.Open(n.store, brand.Config{Fixed: n.cfg.Site, Default: n.cfg.hosting.host})
	n.onClose(n.brand.Close)
	return nil
}

// adminRoutes returns the overview for admins, and the screens to which it leads.
func (n *Node) adminRoutes() []route.Route {
	s := &n.cfg
	screens := &admin.Screens{
		Machine: admin.Machine{
			Launch: s.Launch, Data: fullPath(s.Data), Listen: n.Addr().String(), Advertise: s.Advertise,
			URL: cmp.Or(s.URLs...), Hosted: s.hosted(),
		},
		Diagnose:      func(ctx context.Context, thorough bool) api.Report { return n.diagnose(ctx, thorough).Report },
		Users:         n.access.Accounts.Users,
		GuestLinks:    func(by authz.Principal) ([]api.GuestLink, error) { return n.guests.Active(by, "") },
		Visitor:       func() authz.Principal { return n.access.Identify(nil, authz.Credentials{Unlocked: s.EditToken == ""}) },
		HasEditToken:  s.EditToken != "",
		HasSSO:        s.Accounts.OIDC.Issuer != "" || s.Accounts.AuthHeader != "",
		Space:         n.space.Bytes,
		Disk:          n.store.Disk,
		Outside:       outside(n.Addr()),
		RequestBackup: func() { n.backups.Request() },
		BackupPlan:    s.backupPlan(),
		Backups:       func() backup.Status { return n.backups.Status() },
	}
	if s.Mail.Server != "" {
		screens.MailFrom = s.Mail.From
	}
	if s.hasBackupSwitch() {
		screens.SwitchBackups = n.switchBackups
	}
	return n.accessWeb.ExplainingSetup(slices.Concat(screens.Routes(), n.brand.Routes()))
}

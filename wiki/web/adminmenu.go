package web

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/i18n"
)

// adminPath is the address of the overview, below which most screens of admins lie.
const adminPath = "/-/admin"

// adminGroup is a part of the menu that replaces the pages on the screens of admins. All titles are messages.
type adminGroup struct {
	Title   string
	Entries []adminEntry
}

type adminEntry struct{ Path, Icon, Title string }

// Covers reports whether the screen at path belongs to the entry, as that of one user belongs to "Users".
func (e adminEntry) Covers(path string) bool {
	return path == e.Path || e.Path != adminPath && strings.HasPrefix(path, e.Path+"/")
}

// adminMenu returns the menu for the screen at path, or nil if that is no part of the administration.
func adminMenu(path string) []adminGroup {
	if !strings.HasPrefix(path, "/-/") {
		return nil
	}
	groups := adminGroups()
	if strings.HasPrefix(path, adminPath+"/") {
		return groups
	}
	for _, group := range groups {
		for _, entry := range group.Entries {
			if entry.Covers(path) {
				return groups
			}
		}
	}
	return nil
}

func adminGroups() []adminGroup {
	return []adminGroup{
		{i18n.Mark("Administration"), []adminEntry{
			{adminPath, "home", i18n.Mark("Overview")},
			{"/-/admin/brand", "image", i18n.Mark("Name and logo")},
			{"/-/settings", "task", i18n.Mark("Settings")},
		}},
		{i18n.Mark("People and access"), []adminEntry{
			{"/-/admin/users", "person", i18n.Mark("Users")},
			{"/-/admin/groups", "list", i18n.Mark("Groups")},
			{"/-/admin/rules", "folder", i18n.Mark("Access rules")},
			{"/-/admin/sharing", "link", i18n.Mark("Sharing")},
			{"/-/admin/logins", "leave", i18n.Mark("Logins")},
			{"/-/admin/audit", "clock", i18n.Mark("Audit log")},
		}},
		{i18n.Mark("Pages and files"), []adminEntry{
			{"/-/admin/import", "import", i18n.Mark("Import")},
			{"/-/admin/export", "page", i18n.Mark("Export")},
			{"/-/erase", "x", i18n.Mark("Erase…")},
		}},
		{i18n.Mark("This node"), []adminEntry{
			{"/-/admin/backups", "copy", i18n.Mark("Backups")},
			{"/-/admin/mail", "inbox", i18n.Mark("Mail")},
			{"/-/admin/nodes", "server", i18n.Mark("Add a node")},
		}},
	}
}

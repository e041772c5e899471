package doctor

import (
	"cmp"

	"github.com/erwik/erwik/internal/api"
)

// The sections of the manual that several findings name.
const (
	helpUpgrade = "/-/help/upgrading"
	helpDamage  = "/-/help/troubleshooting#mend-a-damaged-node"
	helpLost    = "/-/help/troubleshooting#lost-saves"
	helpJoin    = "/-/help/troubleshooting#a-node-cannot-join"
	helpLine    = "/-/help/mesh#a-site-behind-a-slow-line"
	helpLinks   = "/-/help/mesh#speed-between-cities"
	helpClock   = "/-/help/troubleshooting#a-clock-is-wrong"
	helpNAT     = "/-/help/mesh#behind-nat-or-a-firewall"
	helpStolen  = "/-/help/security#a-node-is-stolen"
	helpQuorum  = "/-/help/troubleshooting#git-stands-still"
)

// helpByPart has the section of the manual for the findings of each part of a node. It is never written.
var helpByPart = map[string]string{
	"access":        "/-/help/access",
	"background":    "/-/help/operating#messages-that-need-attention",
	"backups":       "/-/help/backup#scheduled-backups",
	"bans":          helpStolen,
	"binary":        "/-/help/install#with-go-install",
	"blobs":         "/-/help/messaging#damage-and-failures",
	"carrying":      "/-/help/carry#when-something-goes-wrong-at-a-place",
	"certificate":   "/-/help/install#https",
	"clock":         helpClock,
	"credits":       "/-/help/credits#credits",
	"erasures":      "/-/help/erase#what-each-node-does",
	"files":         helpDamage,
	"folders":       "/-/help/folders",
	"git":           "/-/help/git",
	"import":        "/-/help/import",
	"members":       "/-/help/mesh#joining-and-leaving",
	"mesh":          "/-/help/operating#alerts",
	"messages":      "/-/help/messaging#damage-and-failures",
	"neighbors":     "/-/help/troubleshooting#a-node-is-gone",
	"notifications": "/-/help/notifications",
	"policy":        "/-/help/credits#policy",
	"provider":      "/-/help/sso",
	"proxies":       "/-/help/proxy",
	"secrets":       "/-/help/security#secrets-stay-in-the-history",
	"services":      "/-/help/runtime",
	"space":         "/-/help/erase#making-room",
	"store":         helpDamage,
	"together":      "/-/help/together#when-a-node-or-a-line-fails",
	"twins":         "/-/help/backup#restoring",
	"upstream":      "/-/help/messaging#jetstream",
	"vouchers":      helpLost,
}

// helpBySubject has the findings, by [api.Finding.About], for which another section fits better. It is never written.
var helpBySubject = map[string]string{
	"address":          "/-/help/mesh#across-the-internet",
	"bans":             helpStolen,
	"clock":            helpClock,
	"saves":            helpLost,
	"alarm twin":       "/-/help/backup#restoring",
	"copy":             "/-/help/mesh#the-first-copy",
	"disk":             helpDamage,
	"alarm lost_saves": helpDamage,
	"embeds":           "/-/help/writing#embeds-under-access-rules",
	"formulas":         "/-/help/writing#formulas",
	"join":             helpJoin,
	"joins":            helpJoin,
	"line":             helpLine,
	"logins":           "/-/help/logins",
	"open files":       "/-/help/access#closing-or-opening-a-page",
	"ready":            "/-/help/operating#health",
	"sites":            helpLine,
	"upgrade":          helpUpgrade,
	"volumes":          "/-/help/volumes#backing-a-volume-up",
}

// HasHelp reports whether the manual has a section for the findings of a part.
func HasHelp(part string) bool { return helpByPart[part] != "" }

// withHelp gives a finding that has advice its section of the manual, unless it names one itself.
func withHelp(part string, f api.Finding) api.Finding {
	if f.Do != "" {
		f.Help = cmp.Or(f.Help, helpBySubject[f.About], helpByPart[part])
	}
	return f
}

// explained returns a finding with its own section of the manual.
func explained(help string, f api.Finding) api.Finding {
	f.Help = help
	return f
}

package route

import (
	"net"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/lib/i18n"
)

// Outside is the host and port by which other machines may reach a node. It is empty if that listens only on loopback.
type Outside string

// IsLoopback reports whether a link leads each reader to their own machine.
func IsLoopback(link string) bool {
	u, err := url.Parse(link)
	if err != nil {
		return false
	}
	ip := net.ParseIP(u.Hostname())
	return strings.HasSuffix("."+strings.ToLower(u.Hostname()), ".localhost") || ip.IsLoopback() || ip.IsUnspecified()
}

// Better returns a link to loopback with this host in its place, or else "".
func (o Outside) Better(link string) string {
	u, err := url.Parse(link)
	if err != nil || o == "" || !IsLoopback(link) {
		return ""
	}
	u.Host = string(o)
	return u.String()
}

// Notes warns of a link for other people that leads to loopback. It does not repeat the link, which may be a secret.
func (o Outside) Notes(link string) []i18n.Message {
	switch {
	case !IsLoopback(link):
		return nil
	case o == "":
		return []i18n.Message{i18n.Phrase("the link works only on this machine. For others, start the node with --url and the address of its proxy, " +
			"or with a --listen that they can reach")}
	}
	return []i18n.Message{i18n.Format("the link works only on this machine. For others in your network, put %s in the place of its host and port, "+
		"or start the node with --url", string(o))}
}

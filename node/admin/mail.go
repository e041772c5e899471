package admin

import (
	"cmp"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/team/notify"
)

// MailPasswordName is the file of the data directory into which the shown command writes the mail server's password.
const MailPasswordName = "smtp-password"

// mailSetup is the form about a mail server, and the commands that follow from it. The node stores none of it.
type mailSetup struct {
	Machine
	SendsFrom string // if mail is set up already

	Server, User, From, Address string
	Invalid                     bool

	PasswordFile string // empty for a server without a login
	Restart      *restart
}

func (s *Screens) showMail(c route.Call) error {
	setup := mailSetup{Machine: s.Machine, SendsFrom: s.MailFrom, Address: cmp.Or(s.Outside.Better(c.Origin()), c.Origin())}
	return s.write(c, route.Page{Title: i18n.Mark("Mail")}, "mail", setup)
}

func (s *Screens) showMailCommands(c route.Call) error {
	form, err := c.Form()
	if err != nil {
		return err
	}
	field := func(name string) string { return strings.TrimSpace(form.Get(name)) }
	setup := mailSetup{
		Machine: s.Machine, SendsFrom: s.MailFrom,
		Server: field("server"), User: field("user"), From: field("from"), Address: cmp.Or(s.URL, field("url")),
	}
	page := route.Page{Title: i18n.Mark("Mail")}
	if setup.isValid() {
		setup.addCommands()
	} else {
		setup.Invalid, page.Status = true, http.StatusBadRequest
	}
	return s.write(c, page, "mail", setup)
}

// serverURL returns the value of --smtp.
func (m *mailSetup) serverURL() string {
	host, port, err := net.SplitHostPort(m.Server)
	if err != nil {
		host, port = m.Server, "587"
	}
	server := url.URL{Scheme: "smtp", Host: net.JoinHostPort(host, port)}
	if port == "465" {
		server.Scheme = "smtps"
	}
	if m.User != "" {
		server.User = url.User(m.User)
	}
	return server.String()
}

// isValid reports whether a node would start with the fields. A control character could end a pasted command early.
func (m *mailSetup) isValid() bool {
	address, err := url.Parse(m.Address)
	if err != nil || address.Host == "" || address.Scheme != "http" && address.Scheme != "https" {
		return false
	}
	mail := notify.Mail{Server: m.serverURL(), From: m.From}
	return mail.Check() == nil && !strings.ContainsFunc(m.From+m.Address, unicode.IsControl)
}

func (m *mailSetup) addCommands() {
	flags := []Flag{{"smtp", m.serverURL()}, {"mail-from", m.From}}
	if m.User != "" {
		m.PasswordFile = filepath.Join(m.Data, MailPasswordName)
		flags = append(flags, Flag{"smtp-password-file", m.PasswordFile})
	}
	if m.URL == "" {
		flags = append(flags, Flag{"url", m.Address})
	}
	m.Restart = new(m.Launch.with(flags...))
}

package notify

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/wneessen/go-mail"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// Mail configures e-mail. It is off without a Server.
type Mail struct {
	Server   string // smtp://[USER@]HOST[:587] with STARTTLS, or smtps://[USER@]HOST[:465]
	Password string
	From     string
}

// Check returns an error for invalid settings. It connects to nothing.
func (m Mail) Check() error {
	if m.Server == "" {
		return nil
	}
	if err := mail.NewMsg().From(m.From); err != nil {
		return fmt.Errorf("--mail-from %q: want an address such as wiki@example.org", m.From)
	}
	_, err := m.client()
	return err
}

func (m Mail) client() (*mail.Client, error) {
	server, err := url.Parse(m.Server)
	if err != nil || server.Hostname() == "" || server.Scheme != "smtp" && server.Scheme != "smtps" {
		return nil, errors.New("--smtp: want smtp://USER@HOST:587 or smtps://USER@HOST:465")
	}
	if _, found := server.User.Password(); found {
		return nil, errors.New("--smtp: put the password into --smtp-password-file")
	}
	port, _ := strconv.Atoi(cmp.Or(server.Port(), map[string]string{"smtp": "587", "smtps": "465"}[server.Scheme])) // WithPort checks it
	options, auth := []mail.Option{mail.WithPort(port), mail.WithTimeout(sendTimeout)}, mail.SMTPAuthAutoDiscover
	if server.Scheme == "smtps" {
		options = append(options, mail.WithSSL())
	} else if server.Hostname() == "localhost" || net.ParseIP(server.Hostname()).IsLoopback() {
		// A local server may insist on STARTTLS, but its certificate rarely names loopback. Plain text is
		// acceptable here, so an unverified certificate is too.
		unverified := mail.WithTLSConfig(&tls.Config{InsecureSkipVerify: true})
		options, auth = append(options, mail.WithTLSPolicy(mail.TLSOpportunistic), unverified), mail.SMTPAuthPlainNoEnc
	}
	if server.User != nil {
		options = append(options, mail.WithSMTPAuth(auth), mail.WithUsername(server.User.Username()), mail.WithPassword(m.Password))
	}
	return mail.NewClient(server.Hostname(), options...)
}

// mail sends one message about those activities that the user may still read. done counts the others too.
func (s *Sender) mail(ctx context.Context, to recipient, activities []api.Activity) (done int, err error) {
	reader, address := s.Wiki.PrincipalOf(to.User), s.Wiki.EmailOf(to.User)
	if reader.Refusal != nil && reader.Refusal.Status >= http.StatusInternalServerError {
		return 0, reader.Refusal
	}
	visible, err := s.visibleTo(reader, activities)
	if err != nil {
		return 0, err
	}
	if len(visible) == 0 || address == "" || s.Mail.Server == "" {
		return len(activities), nil
	}
	message := s.compose(to.User, visible)
	client, err := s.Mail.client()
	if err = cmp.Or(err, message.From(s.Mail.From), message.To(address)); err == nil {
		err = client.DialAndSendWithContext(ctx, message)
	}
	if err != nil {
		return 0, err
	}
	return len(activities), nil
}

// visibleTo returns activities under the present names of their pages. The reader needs the right to read that
// name, and the one that the activity was made under.
func (s *Sender) visibleTo(reader route.Principal, activities []api.Activity) (visible []api.Activity, err error) {
	for _, a := range activities {
		names, err := s.Wiki.PagesOf(a)
		if err != nil {
			return nil, err
		}
		at := slices.IndexFunc(names, reader.CanRead)
		if !reader.CanRead(a.Page) || at < 0 {
			continue
		}
		if a.Kind != api.PageDeleted {
			a.Page = names[at]
		}
		visible = append(visible, a)
	}
	return visible, nil
}

func (s *Sender) compose(user string, activities []api.Activity) *mail.Msg {
	subject := fmt.Sprintf("[%s] %.150s", s.Site, activities[0].Headline(user))
	if len(activities) > 1 {
		subject += fmt.Sprintf(", and %d more", len(activities)-1)
	}
	var body strings.Builder
	for _, a := range activities {
		fmt.Fprintln(&body, a.Headline(user))
		for line := range strings.Lines(a.Text) {
			fmt.Fprintln(&body, ">", strings.TrimSpace(line))
		}
		fmt.Fprintf(&body, "%s%s\n\n", s.URL, a.Path())
	}
	fmt.Fprintf(&body, "Change what you watch: %s/-/inbox\nTo get no mail, remove your address: %[1]s/-/profile\n", s.URL)
	message := mail.NewMsg(mail.WithNoDefaultUserAgent())
	message.Subject(strings.ReplaceAll(subject, "=?", "= ?")) // or a name could pass for an encoded word
	message.SetGenHeader("Auto-Submitted", "auto-generated")
	message.SetBodyString(mail.TypeTextPlain, body.String())
	return message
}

package notify

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/wneessen/go-mail"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// mail sends a claimed user one message, about those of the first activities that they may still read.
func (s *Sender) mail(ctx context.Context, to recipient) {
	q := s.outbox.get(to)
	batch := q.Waiting[:min(q.Claimed, maxBatch)]
	if q.Offered > 0 {
		batch = q.Waiting[:q.Offered]
	}
	settle := func(result attempt) {
		result.count = len(batch)
		s.settle(ctx, to, result)
	}
	reader := s.Wiki.PrincipalOf(to.User)
	if reader.Refusal != nil && reader.Refusal.Status >= http.StatusInternalServerError {
		settle(failed(reader.Refusal))
		return
	}
	visible, err := s.visibleTo(reader, slices.DeleteFunc(api.Map(batch, q.withCount), s.isErased))
	if err != nil {
		settle(failed(err))
		return
	}
	address := s.Wiki.EmailOf(to.User)
	if len(visible) == 0 || address == "" || s.mailer == nil {
		settle(attempt{verdict: skipped})
		return
	}
	subject, body := s.compose(reader.Language, to.User, visible)
	message, err := s.newMessage(address, messageID(to.User, batch), subject, body)
	if err != nil {
		settle(attempt{verdict: refused, text: err.Error()})
		return
	}
	offer := func() {
		s.outbox.update(to, func(q *queue) { q.Offered = len(batch) })
	}
	s.send(ctx, letter{Msg: message, offer: offer, settle: settle})
}

// send hands over a mail. If that ends a pause, or is a test that succeeds, all others follow.
func (s *Sender) send(ctx context.Context, l letter) {
	before := s.mailer.paused()
	taken := s.mailer.send(ctx, l, s.clock())
	after := s.mailer.paused()
	if !before.retry.IsZero() && after.retry.IsZero() || l.isTest && taken {
		s.outbox.resumeMail()
		s.wake.Notify()
	}
}

// messageID is the same in each attempt, so that a mailbox can drop a second copy.
func messageID(user string, batch []api.Activity) string {
	hash := sha256.New()
	fmt.Fprintln(hash, user)
	for _, a := range batch {
		fmt.Fprintln(hash, a.ID, a.Page)
	}
	return fmt.Sprintf("%.16x", hash.Sum(nil))
}

func (s *Sender) newMessage(address, id, subject, body string) (*mail.Msg, error) {
	message := mail.NewMsg(mail.WithNoDefaultUserAgent())
	if err := message.From(s.Mail.From); err != nil {
		return nil, err
	}
	if err := message.To(address); err != nil {
		return nil, err
	}
	message.SetMessageIDWithValue(id + "@" + s.mailer.server.helloName)
	message.Subject(strings.ReplaceAll(subject, "=?", "= ?")) // or a name could pass for an encoded word
	message.SetGenHeader("Auto-Submitted", "auto-generated")
	message.SetBodyString(mail.TypeTextPlain, body)
	return message, nil
}

// testMail passes the queues by, and also a pause.
func (s *Sender) testMail(c route.Call, request api.MailTestRequest) (delivery api.Delivery, err error) {
	if s.mailer == nil {
		return delivery, api.Refuse(http.StatusConflict, "no_mail_server",
			"start it with --smtp, --mail-from and --url", "this node has no mail server")
	}
	lang := c.Principal().Language
	body := lang.T("An admin of %s has sent this mail to test the wiki's mail server.", s.URL) + "\n"
	message, err := s.newMessage(request.To, rand.Text(), lang.T("[%s] Test", s.Site()), body)
	if err != nil {
		return delivery, api.BadRequest("to", "%.100q is no address such as ann@example.org", request.To)
	}
	settle := func(result attempt) { delivery = result.delivery(s.clock()) }
	s.send(c.Context(), letter{Msg: message, isTest: true, offer: func() {}, settle: settle})
	return delivery, nil
}

// visibleTo returns activities under the present names of their pages. The reader needs the right to read that
// name, and the one that the activity was made under. As in the inbox, a page that has moved out of sight counts as deleted.
func (s *Sender) visibleTo(reader authz.Principal, activities []api.Activity) (visible []api.Activity, err error) {
	for _, a := range activities {
		names, err := s.Wiki.PagesOf(a)
		if err != nil {
			return nil, err
		}
		at := slices.IndexFunc(names, reader.CanRead)
		switch isDeletion := a.Kind == api.PageDeleted; {
		case !reader.CanRead(a.Page), at < 0 && !isDeletion:
			continue
		case !isDeletion:
			a.Page = names[at]
		case at >= 0 && !slices.Contains(names, a.Page): // it has only left a watched folder
			a.Kind, a.Page = api.PageChanged, names[at]
		}
		a.DisplayName = s.Wiki.DisplayName(a.User)
		visible = append(visible, a)
	}
	return visible, nil
}

func (s *Sender) compose(lang i18n.Language, user string, activities []api.Activity) (subject, text string) {
	subject = fmt.Sprintf("[%s] %.150s", s.Site(), activities[0].HeadlineIn(lang, user))
	if len(activities) > 1 {
		subject = lang.T("%s, and %d more", subject, len(activities)-1)
	}
	var body strings.Builder
	for _, a := range activities {
		fmt.Fprintln(&body, a.HeadlineIn(lang, user))
		for line := range strings.Lines(a.Text) {
			fmt.Fprintln(&body, ">", strings.TrimSpace(line))
		}
		item := api.InboxItem{Activity: a}
		if a.Kind == api.PageChanged && a.MovedPages == 0 {
			item.Since = a.ID // with the saves before it of which nobody was notified
		}
		fmt.Fprintf(&body, "%s%s\n\n", s.URL, item.Path())
	}
	fmt.Fprintln(&body, lang.T("Change what you watch: %s", s.URL+"/-/inbox"))
	fmt.Fprintln(&body, lang.T("To get no mail, remove your address: %s", s.URL+"/-/profile"))
	return subject, body.String()
}

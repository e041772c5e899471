package authz

import (
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/subject"
)

// Limits names all subjects and buckets that a token or a guest may use.
type Limits struct {
	Subjects, Buckets []string
	Guest             string // the service, if this is no token
}

// CheckPublish returns an error unless s is a valid subject to which p may publish.
func (p Principal) CheckPublish(s string) error {
	if err := subject.Check(s); err != nil {
		return api.BadRequest("subject", "%v", err)
	}
	if subject.Covers(subject.Wiki, s) || subject.Covers(subject.System, s) {
		return api.Refuse(http.StatusForbidden, "forbidden", "choose another subject", "only nodes publish to %s", s)
	}
	listed := p.Limits == nil || subject.AnyCovers(p.Limits.Subjects, s) || subject.Covers(subject.Inboxes, s)
	return p.checkListed(listed, "publish to", "--subject", s)
}

// CheckSubscribe returns an error unless p may subscribe to a pattern. Whoever serves the subscription must still
// withhold [subject.Wiki] from a principal without [ReadAll].
func (p Principal) CheckSubscribe(pattern string) error {
	if err := subject.CheckPattern(pattern); err != nil {
		return api.BadRequest("subject", "%v", err)
	}
	if subject.Covers(subject.System, pattern) {
		return api.Refuse(http.StatusForbidden, "forbidden", "choose another subject", "%s is internal", pattern)
	}
	hidden := subject.Covers(subject.Wiki, pattern) && !p.Can(ReadAll)
	listed := p.Limits == nil || subject.AnyCovers(p.Limits.Subjects, pattern)
	return p.checkListed(listed && !hidden, "receive", "--subject", pattern)
}

// CheckBucket returns an error unless p may read and write a bucket.
func (p Principal) CheckBucket(name string) error {
	if err := subject.CheckBucket(name); err != nil {
		return api.BadRequest("bucket", "%v", err)
	}
	return p.checkListed(p.Limits == nil || slices.Contains(p.Limits.Buckets, name), "use the bucket", "--bucket", name)
}

func (p Principal) checkListed(listed bool, verb, flag, name string) error {
	switch {
	case listed && p.Can(Edit):
		return nil
	case p.Limits != nil && p.Limits.Guest != "":
		return &api.Error{
			Status: http.StatusForbidden, Code: "forbidden",
			Detail: i18n.Format("the service %s may not %s %s", p.Limits.Guest, verb, name),
			Next:   i18n.Format("declare it: erwik run %s '%s'", flag, name),
		}
	}
	return p.Deny("%s %s", verb, name)
}

package together

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/together/session"
)

// ticket is what a node has told a tab about its text. The tab keeps it with its draft, and shows it with each request.
// So the node can save that draft with the right mark even after the session is lost, and no tab can claim the changes
// of another, which would make the host drop them.
type ticket struct {
	Session  string           `json:"session"`
	Term     term             `json:"term"`
	Tab      string           `json:"tab"`
	By       coedit.Writer    `json:"by"`
	Position session.Position `json:"position"`
	// Heard is the last change of the tab that the text at Position holds.
	Heard   uint64          `json:"heard"`
	Page    string          `json:"page"`
	Base    []storage.Hash  `json:"base"`
	Unsaved coedit.Changes  `json:"unsaved"`
	Writers []coedit.Writer `json:"writers"` // of those
}

// ticketFor returns that of a tab which has the latest text.
func (r *room) ticketFor(tab string, by coedit.Writer) ticket {
	return ticket{
		Session: r.id, Term: r.term, Tab: tab, By: by, Position: r.log.Position(), Heard: r.log.Seq(tab),
		Page: r.log.Page(), Base: r.log.Base(), Unsaved: r.log.Unsaved(), Writers: r.log.Writers(),
	}
}

// sealer signs tickets. It is its key.
type sealer []byte

func newSealer(secret string) sealer { return sealer(secret).sign("erwik together 1") }

func (s sealer) sign(text string) []byte {
	mac := hmac.New(sha256.New, s)
	mac.Write([]byte(text))
	return mac.Sum(nil)
}

func (s sealer) seal(t ticket) string {
	text, _ := json.Marshal(t) // it has only texts and numbers
	return base64.RawURLEncoding.EncodeToString(s.sign(string(text))) + "." + string(text)
}

var errTicket = api.Refuse(http.StatusBadRequest, "invalid_ticket", "copy your text, and open the editor again",
	"this node does not know the session of this tab")

func (s sealer) open(sealed string) (t ticket, err error) {
	signature, text, _ := strings.Cut(sealed, ".")
	if !hmac.Equal([]byte(signature), []byte(base64.RawURLEncoding.EncodeToString(s.sign(text)))) {
		return t, errTicket
	}
	err = json.Unmarshal([]byte(text), &t)
	return t, err
}

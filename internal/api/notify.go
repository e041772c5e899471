package api

import (
	"fmt"
	"time"
)

// The formats of webhooks.
const (
	FormatJSON    = "json"  // a [WebhookEvent]
	FormatSlack   = "slack" // also for Mattermost
	FormatDiscord = "discord"
)

// WebhookRequest adds a webhook.
type WebhookRequest struct {
	URL    string `json:"url" jsonschema:"required"`
	Folder string `json:"folder,omitempty"` // empty: the whole wiki
	Format string `json:"format,omitempty"` // empty: json
	// SkipClosed leaves out the pages that some readers of the folder may not read. So does its absence.
	SkipClosed bool `json:"skip_closed,omitempty"`
	// WithClosed asks for those pages too.
	WithClosed bool `json:"with_closed,omitempty"`
}

// Webhook is an address that gets each [Activity] in a folder.
type Webhook struct {
	ID         string `json:"id"`
	URL        string `json:"url"`
	Folder     string `json:"folder"`
	Format     string `json:"format"`
	SkipClosed bool   `json:"skip_closed,omitempty"`
	WithClosed bool   `json:"with_closed,omitempty"`
	// Secret and Warnings are only in the response that creates it.
	Secret   string   `json:"secret,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
	// The rest is about the node that responds. Each node sends the events of the edits that it has taken.
	Waiting int      `json:"waiting"`
	Refused int      `json:"refused"`        // events that are set aside
	Gone    bool     `json:"gone,omitempty"` // the receiver has responded with 410, and gets no more
	Last    Delivery `json:"last,omitzero"`
}

// WebhookEvent is the body of a webhook in the format json.
type WebhookEvent struct {
	Activity
	URL      string `json:"url,omitempty"`       // of the page
	EventURL string `json:"event_url,omitempty"` // of the change or comment
}

// RefusedEvent is an event that a webhook's receiver has refused for good.
type RefusedEvent struct {
	Event    Activity `json:"event"`
	Response Delivery `json:"response"`
}

// Delivery is the result of one attempt to send a mail or a webhook.
type Delivery struct {
	Time     time.Time `json:"time"`
	Accepted bool      `json:"accepted"`
	Status   int       `json:"status,omitempty"` // of HTTP or SMTP; 0 without a response
	// Text is the start of the response, or why there is none. It is one line without control characters.
	Text string `json:"text"`
}

func (d Delivery) String() string {
	if d.Status == 0 {
		return d.Text
	}
	return fmt.Sprintf("status %d: %s", d.Status, d.Text)
}

// MailTestRequest sends a test mail.
type MailTestRequest struct {
	To string `json:"to" jsonschema:"required"`
}

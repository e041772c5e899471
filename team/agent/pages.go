package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/storage/format"
)

// pagePart is the result of reading a section or a range.
type pagePart struct {
	api.Page
	FromLine int       `json:"from_line"`
	ToLine   int       `json:"to_line"`
	Lines    int       `json:"lines"` // of the whole page
	Headings []heading `json:"headings,omitempty"`
}

// withoutEnding takes "Plan.md" for the page Plan, unless a page has that very name.
func (t tools) withoutEnding(ctx context.Context, p ofPage) ofPage {
	name, hasEnding := strings.CutSuffix(p.Path, ".md")
	if !hasEnding {
		return p
	}
	found, _, err := apiclient.Get[api.Page](ctx, t.node, p.below("pages"), nil)
	if err == nil && found.Path == p.Path {
		return p
	}
	return ofPage{name} // the tool's own request meets any other error again
}

func (t tools) read(ctx context.Context, in readInput) (json.RawMessage, error) {
	in.ofPage = t.withoutEnding(ctx, in.ofPage)
	p, response, err := apiclient.Get[api.Page](ctx, t.node, in.below("pages"), url.Values{"rev": {in.Rev}})
	hasRange := in.FromLine != 0 || in.ToLine != 0
	if err != nil || in.Section == "" && !hasRange {
		return response, err
	}
	lines := slices.Collect(strings.Lines(p.Text))
	headings := headingsOf(p.Text, t.blocks(p.Text).Headings)
	from, to := cmp.Or(in.FromLine, 1), cmp.Or(in.ToLine, len(lines))
	switch {
	case in.Section != "" && hasRange:
		err = errors.New("section: pass either a section or lines")
	case in.Section != "":
		from, to, err = sectionOf(headings, len(lines), in.Section)
	case from < 1 || from > len(lines) || to < from:
		err = fmt.Errorf("from_line, to_line: the page has the lines 1 to %d", len(lines))
	}
	if err != nil {
		return nil, err
	}
	part := pagePart{Page: p, FromLine: from, ToLine: min(to, len(lines)), Lines: len(lines)}
	part.Text = strings.Join(lines[from-1:part.ToLine], "")
	part.Versions, part.VersionsLeft = nil, p.VersionsLeft+len(p.Versions)
	if in.Section == "" && from == 1 {
		part.Headings = headings[:min(len(headings), maxHeadings)]
	}
	return json.Marshal(part)
}

var errNoBase = errors.New("base: pass the heads that read returned, so that no edit of another person is overwritten")

// exists may miss a page, because the wiki lets no save without a base overwrite one.
func (t tools) exists(ctx context.Context, p ofPage) bool {
	_, _, err := apiclient.Get[api.Page](ctx, t.node, p.below("pages"), nil)
	return err == nil
}

func (t tools) edit(ctx context.Context, in editInput) (json.RawMessage, error) {
	if slices.Contains(in.Base, "current") {
		return nil, errNoBase
	}
	in.ofPage = t.withoutEnding(ctx, in.ofPage)
	if in.Base == nil && in.Replace == nil && t.exists(ctx, in.ofPage) {
		return nil, errNoBase
	}
	if in.Replace != nil {
		var err error
		in, err = t.asWholeText(ctx, in)
		if err != nil {
			return nil, err
		}
	}
	if strings.TrimSpace(in.Text) == "" {
		return nil, errors.New("text: nothing was saved, because the page would be empty")
	}
	request := api.SaveRequest{Text: &in.Text, Base: in.Base, Summary: in.Summary, Author: author}
	if in.Confirm { // only for the conflict that the agent has read: it must not follow a rename to wider readers
		p, _, err := apiclient.Get[api.Page](ctx, t.node, in.below("pages"), nil)
		if err != nil {
			return nil, err
		}
		request.Confirm = p.Conflict && slices.Equal(api.Map(p.Heads, format.Hash.String), slices.Sorted(slices.Values(in.Base)))
	}
	_, response, err := apiclient.Send[api.Saved](ctx, t.node, http.MethodPut, in.below("pages"), request)
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Code == "conflict" {
		p.Next = "read the page again, and redo your change on that text and its heads"
		if len(p.Versions) > 0 {
			p.Next = "read the page again with all its versions, merge them, and save with its heads and confirm"
		}
	}
	return response, err
}

// asWholeText applies the edit of a passage to the current text. The passage shows what the agent has seen, so the
// edit needs no base of its own.
func (t tools) asWholeText(ctx context.Context, in editInput) (editInput, error) {
	if *in.Replace == "" {
		return in, errors.New("replace: it is empty. To add text, replace the passage before it by itself and the new text")
	}
	p, _, err := apiclient.Get[api.Page](ctx, t.node, in.below("pages"), nil)
	if err != nil {
		return in, err
	}
	if p.Conflict {
		return in, errors.New("replace: the page has several versions; read it, and save the whole text that should stay")
	}
	in.Base = nil
	for _, head := range p.Heads {
		in.Base = append(in.Base, head.String())
	}
	in.Text, err = replacePassage(p.Text, *in.Replace, in.Text)
	return in, err
}

func (t tools) comment(ctx context.Context, in commentInput) (json.RawMessage, error) {
	in.ofPage = t.withoutEnding(ctx, in.ofPage)
	if in.Quote != "" && in.ReplyTo == "" {
		p, _, err := apiclient.Get[api.Page](ctx, t.node, in.below("pages"), nil)
		if err != nil {
			return nil, err
		}
		if !hasQuote(p.Text, in.Quote) {
			return nil, errors.New("quote: the page does not have this passage; copy it from the text, or leave the quote out")
		}
	}
	request := api.CommentRequest{Text: in.Text, ReplyTo: in.ReplyTo, Author: author, Passage: api.Passage{Quote: in.Quote}}
	_, response, err := apiclient.Send[api.Comment](ctx, t.node, http.MethodPost, in.below("comments"), request)
	return response, err
}

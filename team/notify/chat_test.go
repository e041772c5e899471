package notify

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/erwik/erwik/internal/api"
)

func TestPayloads(t *testing.T) {
	a := api.Activity{Kind: api.PageChanged, ID: "9f", Page: "Boats/海鸥", Author: "ann", Text: "new\nsail"}
	const page = "https://club.example/Boats/%E6%B5%B7%E9%B8%A5"
	const line = "`ann` changed `Boats/海鸥`: `new sail`"
	for format, want := range map[string]string{
		"": `{"type":"page.changed","id":"9f","page":"Boats/海鸥","author":"ann","time":"0001-01-01T00:00:00Z",` +
			`"text":"new\nsail","url":"` + page + `","event_url":"` + page + `?diff=..9f"}`,
		api.FormatSlack: `{"text":"` + line + ` \u003c` + page + `?diff=..9f|Open\u003e","parse":"none","unfurl_links":false}`,
		api.FormatDiscord: `{"content":"` + line + ` [Open](\u003c` + page + `?diff=..9f\u003e)",` +
			`"allowed_mentions":{"parse":[]},"flags":4}`,
	} {
		if got, err := payload(format, "https://club.example", a); err != nil || string(got) != want {
			t.Errorf("%q: %v\n got %s\nwant %s", format, err, got, want)
		}
	}
}

func TestUsersTextIsInertInChats(t *testing.T) {
	// Users' text stays inside three code spans, and the only link is ours.
	const span, link = "`[^`<>\n\r\u202e]+`", `https://club\.example[\w/%#:.!$+,;=~-]*`
	shape := regexp.MustCompile(`^` + span + ` commented on ` + span + `: ` + span + ` (<` + link + `\|Open>|\[Open\]\(<` + link + `>\))$`)
	active := regexp.MustCompile(`@\w|&\w|://|\.\pL|#\w`)
	for _, text := range []string{
		"<!channel> <!here> <@U123> <#C1> <!subteam^S1>", "@all @channel @here @everyone <@&42> @ann",
		"` @all `", "```\n@all\n```", "a\\", "&lt;!channel&gt; &#64;all", "\u202eevil",
		"[click](https://evil.example) <https://evil.example|click> www.evil.example", "a)>|b *c* _d_ ~e~ ||f||\n# g\n> h",
		strings.Repeat("😀@a.b", 3000), strings.Repeat("海", 10000),
	} {
		for _, format := range []string{api.FormatSlack, api.FormatDiscord} {
			a := api.Activity{Kind: api.CommentAdded, ID: "1", Page: text, Author: text, Text: text, Mentioned: []string{""}}
			body, err := payload(format, "https://club.example", a)
			var message struct{ Text, Content string }
			if err != nil || json.Unmarshal(body, &message) != nil {
				t.Fatal(err, string(body))
			}
			got := message.Text + message.Content
			own := got[:strings.LastIndex(got, "`")]
			if !shape.MatchString(got) || active.MatchString(own) || len(utf16.Encode([]rune(got))) > 2000 {
				t.Errorf("%s: %q", format, got)
			}
		}
	}
}

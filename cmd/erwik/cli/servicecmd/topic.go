package servicecmd

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/message"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/lib/words"
)

// payload returns the data that a command sends: standard input if argument is "-", and otherwise argument itself.
func (a app) payload(argument string) io.Reader {
	if argument == "-" {
		return a.Stdin
	}
	return strings.NewReader(argument)
}

// subjectFirst returns an argument check that demands exactly count arguments, of which the first is a valid message
// subject or pattern.
func subjectFirst(count int) cobra.PositionalArgs {
	return cobra.MatchAll(cobra.ExactArgs(count), func(_ *cobra.Command, args []string) error {
		if err := subject.CheckPattern(args[0]); err != nil {
			return cli.Usage(fmt.Errorf("subject: %w", err))
		}
		return nil
	})
}

func (a app) topicCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{Use: "topic", Short: "Publish, receive and keep messages"},
		a.topicPublish(), a.topicSubscribe(), a.topicKeep(), a.topicList(), a.topicResend())
}

func (a app) topicResend() *cobra.Command {
	c := &cobra.Command{Use: "resend SERVICE", Short: "Give a service its kept dead letters again", Args: cobra.ExactArgs(1)}
	orphans := c.Flags().Bool("orphans", false, "instead, give it this node's copies of the messages that removed nodes have received")
	return a.ForAdmin(c, func(c cli.Call) error {
		resent, raw, err := apiclient.Do[api.Resent](c.Ctx, c.Client, apiclient.Request{
			Method: http.MethodPost, Path: apiclient.Prefix + "dead-letters/" + url.PathEscape(c.Args[0]) + "/resend",
			Query: url.Values{"orphans": {strconv.FormatBool(*orphans)}},
		})
		if err != nil {
			return err
		}
		for _, warning := range resent.Warnings {
			fmt.Fprintln(a.Stderr, "warning:", warning)
		}
		if err := a.Print(raw, "%d done, %d failed again\n", resent.Done, resent.Failed); err != nil || resent.Failed == 0 {
			return err
		}
		return fmt.Errorf("some are dead letters again; see: erwik logs %s", c.Args[0])
	})
}

func (a app) topicPublish() *cobra.Command {
	c := &cobra.Command{Use: "pub SUBJECT DATA", Short: "Publish a message; - reads it from standard input", Args: subjectFirst(2)}
	return a.ForEditor(c, func(c cli.Call) error {
		p, raw, err := apiclient.Do[api.Published](c.Ctx, c.Client, apiclient.Request{
			Method: http.MethodPost, Path: apiclient.Prefix + "topics/" + url.PathEscape(c.Args[0]), Body: a.payload(c.Args[1]),
		})
		if err != nil {
			return err
		}
		if p.Copies == 0 {
			return a.Print(raw, "published to %s\n", p.Subject)
		}
		return a.Print(raw, "published to %s, kept on %s\n", p.Subject, words.Count(p.Copies, "node"))
	})
}

func (a app) topicSubscribe() *cobra.Command {
	c := &cobra.Command{
		Use: "sub SUBJECT", Short: "Print messages, one payload per line", Args: subjectFirst(1),
		Long: "Print messages, one payload per line. For payloads with line breaks, use --json. A replay ends by printing its cursor " +
			"to standard error.",
	}
	queue := c.Flags().String("queue", "", "share the messages with the other members of this queue group")
	from := c.Flags().String("from", "", "replay kept messages first: start, or a cursor")
	count := c.Flags().Uint("count", 0, "end after this many messages (default: never)")
	return a.ForEditor(c, func(c cli.Call) error {
		response, err := c.Client.Open(c.Ctx, apiclient.Request{
			Path: apiclient.Prefix + "topics/" + url.PathEscape(c.Args[0]), Query: url.Values{"queue": {*queue}, "from": {*from}},
		})
		if err != nil {
			return err
		}
		defer response.Body.Close()
		cursor, err := a.printMessages(message.ReadEvents(response.Body), *count)
		if cursor != "" && !a.JSON {
			fmt.Fprintln(a.Stderr, "to continue: --from", cursor)
		}
		if c.Ctx.Err() != nil { // Ctrl-C
			return nil
		}
		return err
	})
}

// printMessages prints the messages in events until count are printed or, if count is 0, until the stream ends. It
// returns the cursor behind the last printed message, also with an error, so that a replay can continue there.
func (a app) printMessages(events message.Events, count uint) (cursor string, err error) {
	for printed := uint(0); count == 0 || printed < count; {
		e, err := events.Next()
		switch {
		case err != nil:
		case e.Name == "warning":
			fmt.Fprintln(a.Stderr, "warning:", e.Detail)
			continue
		case e.Name != "message":
			continue
		case a.JSON:
			err = json.NewEncoder(a.Stdout).Encode(e.Message)
		default:
			_, err = fmt.Fprintln(a.Stdout, strings.TrimSuffix(string(e.Payload()), "\n"))
		}
		if err != nil {
			return cursor, err
		}
		printed, cursor = printed+1, cmp.Or(e.Cursor, cursor)
	}
	return cursor, nil
}

func (a app) topicKeep() *cobra.Command {
	c := &cobra.Command{Use: "keep SUBJECT", Short: "Keep the messages of a subject for late subscribers", Args: subjectFirst(1)}
	age := c.Flags().String("for", "24h", "how long a message is kept")
	cli.TakeDays(c.Flags(), "for")
	size := c.Flags().String("max-bytes", "64MiB", "how much is kept of what one node has received; the oldest messages go first")
	off := c.Flags().Bool("off", false, "stop keeping the subject")
	return a.ForEditor(c, func(c cli.Call) error {
		path, retention := "retention/"+url.PathEscape(c.Args[0]), api.Retention{For: *age, MaxBytes: words.ParseSize(*size)}
		if *off {
			return c.Change(apiclient.Request{Method: http.MethodDelete, Path: path}, c.Args[0]+" is no longer kept")
		}
		if retention.MaxBytes == 0 {
			return cli.Usage(errors.New("--max-bytes: want a size such as 64MiB"))
		}
		t, raw, err := apiclient.Send[api.Topic](c.Ctx, c.Client, http.MethodPut, path, retention)
		if err != nil {
			return err
		}
		return a.Print(raw, "keeping %s for %s, up to %s per node\n", t.Subject, *age, *size)
	})
}

func (a app) topicList() *cobra.Command {
	c := &cobra.Command{Use: "ls", Short: "List the kept subjects, and what this node holds of them", Args: cobra.ExactArgs(0)}
	return a.ForEditor(c, func(c cli.Call) error {
		return cli.PrintList(c, "topics", "SUBJECT\tFOR\tMAX\tMESSAGES HERE\tSIZE HERE", func(t api.Topic) []string {
			return []string{t.Subject, t.For, words.Size(t.MaxBytes), fmt.Sprint(t.Messages), words.Size(t.Bytes)}
		})
	})
}

package settingscmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a app) webhookCommand() *cobra.Command {
	list := &cobra.Command{
		Use: "ls", Short: "List the webhooks, with the last response that this node got", Args: cobra.NoArgs,
	}
	remove := &cobra.Command{Use: "rm ID", Short: "Remove a webhook", Args: cobra.ExactArgs(1)}
	test := &cobra.Command{Use: "test ID", Short: "Send a test event, and show the response", Args: cobra.ExactArgs(1)}
	refused := &cobra.Command{
		Use: "refused ID", Short: "List the refused events that this node has set aside", Args: cobra.ExactArgs(1),
	}
	resend := &cobra.Command{Use: "resend ID", Short: "Send the refused events again", Args: cobra.ExactArgs(1)}
	return cli.Parent(&cobra.Command{Use: "webhook", Short: "Tell other programs about edits and comments"},
		a.webhookAdd(),
		a.ForAdmin(list, listWebhooks),
		a.ForAdmin(remove, removeWebhook),
		a.ForAdmin(test, testWebhook),
		a.ForAdmin(refused, listRefused),
		a.ForAdmin(resend, resendRefused),
	)
}

func (a app) webhookAdd() *cobra.Command {
	var request api.WebhookRequest
	c := &cobra.Command{Use: "add URL", Short: "Add a webhook, and print the secret that signs it", Args: cobra.ExactArgs(1)}
	c.Flags().StringVar(&request.Folder, "folder", "/", "send only what happens in this folder")
	c.Flags().StringVar(&request.Format, "format", "", "json (the default), or a line for a chat: slack (also Mattermost) or discord")
	c.Flags().BoolVar(&request.SkipClosed, "skip-closed", true, "send only what the readers of the folder may read; =false sends all that is in it")
	return a.ForAdmin(c, func(c cli.Call) error {
		request.URL, request.WithClosed = c.Args[0], !request.SkipClosed
		hook, raw, err := apiclient.Send[api.Webhook](c.Ctx, c.Client, http.MethodPost, "webhooks", request)
		if err != nil {
			return err
		}
		a.PrintWarnings(hook.Warnings)
		return a.Print(raw, "%s\n", hook.Secret)
	})
}

func webhookPath(id string) string { return "webhooks/" + url.PathEscape(id) }

func listWebhooks(c cli.Call) error {
	return cli.PrintList(c, "webhooks", "ID\tFOLDER\tURL\tFORMAT\tWAITING\tREFUSED\tLAST RESPONSE", func(w api.Webhook) []string {
		last := describeDelivery(w.Last)
		if w.Gone {
			last = "stopped; " + last
		}
		if !w.SkipClosed {
			w.Folder += " (with closed)"
		}
		return []string{w.ID, w.Folder, w.URL, w.Format, strconv.Itoa(w.Waiting), strconv.Itoa(w.Refused), last}
	})
}

// describeDelivery returns how long ago the delivery d to a webhook was tried, and its response. It returns "" if none
// was tried yet.
func describeDelivery(d api.Delivery) string {
	if d.Time.IsZero() {
		return ""
	}
	return fmt.Sprintf("%s ago, %s", words.Duration(max(0, time.Since(d.Time))), d)
}

func removeWebhook(c cli.Call) error {
	return c.Change(apiclient.Request{Method: http.MethodDelete, Path: webhookPath(c.Args[0])}, "removed "+c.Args[0])
}

func testWebhook(c cli.Call) error {
	path := webhookPath(c.Args[0]) + "/test"
	delivery, raw, err := apiclient.Send[api.Delivery](c.Ctx, c.Client, http.MethodPost, path, struct{}{})
	if err != nil {
		return err
	}
	return printTest(c, delivery, raw)
}

// printTest prints d, the receiver's response to a test mail or a test event, as text or, with --json, as raw JSON. It
// returns an error unless the receiver has accepted the test, so that scripts can rely on the exit status.
func printTest(c cli.Call, d api.Delivery, raw json.RawMessage) error {
	if err := c.Print(raw, "%s\n", d); err != nil {
		return err
	}
	if !d.Accepted {
		return errors.New("the test was not accepted")
	}
	return nil
}

func listRefused(c cli.Call) error {
	return cli.PrintList(c, webhookPath(c.Args[0])+"/refused", "TYPE\tPAGE\tRESPONSE", func(r api.RefusedEvent) []string {
		return []string{r.Event.Kind, r.Event.Page, describeDelivery(r.Response)}
	})
}

func resendRefused(c cli.Call) error {
	path := webhookPath(c.Args[0]) + "/resend"
	hook, raw, err := apiclient.Send[api.Webhook](c.Ctx, c.Client, http.MethodPost, path, struct{}{})
	if err != nil {
		return err
	}
	return c.Print(raw, "queued them again; `erwik webhook ls` shows the response of %s\n", hook.ID)
}

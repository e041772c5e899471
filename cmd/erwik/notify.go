package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a *app) webhookCommand() *cobra.Command {
	list := &cobra.Command{
		Use: "ls", Short: "List the webhooks, with the last response that this node got", Args: cobra.NoArgs,
	}
	remove := &cobra.Command{Use: "rm ID", Short: "Remove a webhook", Args: cobra.ExactArgs(1)}
	test := &cobra.Command{Use: "test ID", Short: "Send a test event, and show the response", Args: cobra.ExactArgs(1)}
	refused := &cobra.Command{
		Use: "refused ID", Short: "List the refused events that this node has set aside", Args: cobra.ExactArgs(1),
	}
	resend := &cobra.Command{Use: "resend ID", Short: "Send the refused events again", Args: cobra.ExactArgs(1)}
	return parent(&cobra.Command{Use: "webhook", Short: "Tell other programs about edits and comments"},
		a.webhookAdd(),
		a.forAdmin(list, adminCall.listWebhooks),
		a.forAdmin(remove, adminCall.removeWebhook),
		a.forAdmin(test, adminCall.testWebhook),
		a.forAdmin(refused, adminCall.listRefused),
		a.forAdmin(resend, adminCall.resendRefused),
	)
}

func (a *app) webhookAdd() *cobra.Command {
	var request api.WebhookRequest
	c := &cobra.Command{Use: "add URL", Short: "Add a webhook, and print the secret that signs it", Args: cobra.ExactArgs(1)}
	c.Flags().StringVar(&request.Folder, "folder", "/", "send only what happens in this folder")
	c.Flags().StringVar(&request.Format, "format", "", "json (the default), or a line for a chat: slack (also Mattermost) or discord")
	c.Flags().BoolVar(&request.SkipClosed, "skip-closed", false, "leave out closed pages and folders, also those that are closed later")
	return a.forAdmin(c, func(c adminCall) error {
		request.URL = c.args[0]
		hook, raw, err := apiclient.Send[api.Webhook](c.ctx, c.client, http.MethodPost, "webhooks", request)
		if err != nil {
			return err
		}
		a.printWarnings(hook.Warnings)
		if len(hook.Warnings) > 0 && !hook.SkipClosed {
			fmt.Fprintf(a.stderr, "to leave them out: erwik webhook rm %s; then add it with --skip-closed\n", hook.ID)
		}
		return a.print(raw, "%s\n", hook.Secret)
	})
}

func webhookPath(id string) string { return "webhooks/" + url.PathEscape(id) }

func (c adminCall) listWebhooks() error {
	return printList(c, "webhooks", "ID\tFOLDER\tURL\tFORMAT\tWAITING\tREFUSED\tLAST RESPONSE", func(w api.Webhook) []string {
		last := describeDelivery(w.Last)
		if w.Gone {
			last = "stopped; " + last
		}
		if w.SkipClosed {
			w.Folder += " (skips closed)"
		}
		return []string{w.ID, w.Folder, w.URL, w.Format, strconv.Itoa(w.Waiting), strconv.Itoa(w.Refused), last}
	})
}

func describeDelivery(d api.Delivery) string {
	if d.Time.IsZero() {
		return ""
	}
	return fmt.Sprintf("%s ago, %s", words.Duration(max(0, time.Since(d.Time))), d)
}

func (c adminCall) removeWebhook() error {
	return c.change(apiclient.Request{Method: http.MethodDelete, Path: webhookPath(c.args[0])}, "removed "+c.args[0])
}

func (c adminCall) testWebhook() error {
	path := webhookPath(c.args[0]) + "/test"
	delivery, raw, err := apiclient.Send[api.Delivery](c.ctx, c.client, http.MethodPost, path, struct{}{})
	if err != nil {
		return err
	}
	return c.printTest(delivery, raw)
}

// printTest shows the response to a test, and fails unless it was accepted.
func (c adminCall) printTest(d api.Delivery, raw json.RawMessage) error {
	if err := c.print(raw, "%s\n", d); err != nil {
		return err
	}
	if !d.Accepted {
		return errors.New("the test was not accepted")
	}
	return nil
}

func (c adminCall) listRefused() error {
	return printList(c, webhookPath(c.args[0])+"/refused", "TYPE\tPAGE\tRESPONSE", func(r api.RefusedEvent) []string {
		return []string{r.Event.Kind, r.Event.Page, describeDelivery(r.Response)}
	})
}

func (c adminCall) resendRefused() error {
	path := webhookPath(c.args[0]) + "/resend"
	hook, raw, err := apiclient.Send[api.Webhook](c.ctx, c.client, http.MethodPost, path, struct{}{})
	if err != nil {
		return err
	}
	return c.print(raw, "queued them again; `erwik webhook ls` shows the response of %s\n", hook.ID)
}

func (a *app) mailCommand() *cobra.Command {
	test := &cobra.Command{
		Use: "test ADDRESS", Short: "Send a test mail from the node, and show the server's response", Args: cobra.ExactArgs(1),
	}
	return parent(&cobra.Command{Use: "mail", Short: "Check the mail server of a node"}, a.forAdmin(test, adminCall.testMail))
}

func (c adminCall) testMail() error {
	request := api.MailTestRequest{To: c.args[0]}
	delivery, raw, err := apiclient.Send[api.Delivery](c.ctx, c.client, http.MethodPost, "mail/test", request)
	if err != nil {
		return err
	}
	return c.printTest(delivery, raw)
}

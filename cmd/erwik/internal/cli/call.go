package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

// Call is a running command that needs an admin's token or the operator key.
type Call struct {
	*Env
	Ctx    context.Context
	Client *apiclient.Client
	Args   []string
}

func (env *Env) NewCall(c *cobra.Command, args []string) Call {
	return Call{Env: env, Ctx: c.Context(), Client: env.API(), Args: args}
}

// Change sends a request whose response has no body, and reports what was done.
func (c Call) Change(request apiclient.Request, done string) error {
	request.Path = apiclient.Prefix + request.Path
	response, err := c.Client.Open(c.Ctx, request)
	if err != nil {
		return err
	}
	return errors.Join(response.Body.Close(), c.Print(json.RawMessage("{}"), "%s\n", done))
}

// PrintList prints all items of a list as a table, whose cells end in tabs, or as a JSON array.
func PrintList[Item any](c Call, path, heading string, row func(Item) []string) error {
	return PrintQuery(c, path, url.Values{}, heading, row)
}

// PrintQuery is printList with query parameters.
func PrintQuery[Item any](c Call, path string, query url.Values, heading string, row func(Item) []string) error {
	items, err := FetchList[Item](c, path, query)
	if err != nil {
		return err
	}
	return PrintItems(c, items, heading, row)
}

func FetchList[Item any](c Call, path string, query url.Values) ([]Item, error) {
	items := []Item{}
	err := apiclient.Each(c.Ctx, c.Client, path, query, func(item Item, _ json.RawMessage) error {
		items = append(items, item)
		return nil
	})
	return items, err
}

// PrintItems is printList for items that are at hand.
func PrintItems[Item any](c Call, items []Item, heading string, row func(Item) []string) error {
	if c.JSON {
		return c.PrintJSON(items)
	}
	w := tabwriter.NewWriter(c.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, heading)
	for _, item := range items {
		fmt.Fprintln(w, strings.Join(api.Map(row(item), words.OrDash), "\t"))
	}
	return w.Flush()
}

// PrintResponse gets a path, and prints it as JSON or by describe.
func PrintResponse[Response any](c Call, path string, query url.Values, describe func(Response) string) error {
	response, raw, err := apiclient.Get[Response](c.Ctx, c.Client, path, query)
	if err != nil {
		return err
	}
	return c.Print(raw, "%s", describe(response))
}

// PrintPosted is printResponse for a POST request.
func PrintPosted[Request, Response any](c Call, path string, request Request, describe func(Response) string) error {
	response, raw, err := apiclient.Send[Response](c.Ctx, c.Client, http.MethodPost, path, request)
	if err != nil {
		return err
	}
	return c.Print(raw, "%s", describe(response))
}

// SendConfirmed sends a request again if the node wants a confirmation, and the person at the terminal gives it.
func (c Call) SendConfirmed(confirmed bool, send func(confirmed bool) error) error {
	err := send(confirmed)
	p, refused := errors.AsType[*api.Problem](err)
	if !refused || p.Code != "confirm" {
		return err
	}
	if c.Confirm(p.Detail) {
		return send(true)
	}
	p.Next = "to go ahead, add --yes"
	return err
}

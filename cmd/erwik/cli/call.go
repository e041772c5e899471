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

// Call is a running command that talks to a node. Client sends the credential that was chosen for the command, and Args
// are the command's arguments without its flags.
type Call struct {
	*Env
	Ctx    context.Context
	Client *apiclient.Client
	Args   []string
}

// NewCall returns the [Call] of the running command c with the arguments args. The credential must have been chosen
// already, as it is when the RunE of a command from [Env.AsClient] starts.
func (env *Env) NewCall(c *cobra.Command, args []string) Call {
	return Call{Env: env, Ctx: c.Context(), Client: env.API(), Args: args}
}

// Change sends a request that modifies something on the node, and discards the response body. request.Path is relative
// to /-/api/v1/. On success it prints the message in done, such as "removed ann", or {} with --json.
func (c Call) Change(request apiclient.Request, done string) error {
	request.Path = apiclient.Prefix + request.Path
	response, err := c.Client.Open(c.Ctx, request)
	if err != nil {
		return err
	}
	return errors.Join(response.Body.Close(), c.Print(json.RawMessage("{}"), "%s\n", done))
}

// PrintList fetches the whole list at the API path, and prints it as [PrintItems] does: as a table with the columns of
// heading and one row for each item, or as JSON.
func PrintList[Item any](c Call, path, heading string, row func(Item) []string) error {
	return PrintQuery(c, path, url.Values{}, heading, row)
}

// PrintQuery fetches and prints the list at the API path like [PrintList], and sends query to narrow the list.
func PrintQuery[Item any](c Call, path string, query url.Values, heading string, row func(Item) []string) error {
	items, err := FetchList[Item](c, path, query)
	if err != nil {
		return err
	}
	return PrintItems(c, items, heading, row)
}

// FetchList returns all items of the list at the API path, following the node's pagination. The slice is never nil, so
// that an empty list prints as [] in JSON.
func FetchList[Item any](c Call, path string, query url.Values) ([]Item, error) {
	items := []Item{}
	err := apiclient.Each(c.Ctx, c.Client, path, query, func(item Item, _ json.RawMessage) error {
		items = append(items, item)
		return nil
	})
	return items, err
}

// PrintItems prints items as a table, or as a JSON array with --json. heading has the column titles, separated by tabs.
// row returns the cells of one item; an empty cell is shown as a dash, so that no column seems to be missing.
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

// PrintResponse sends a GET request with query to the API path. It prints the text that describe makes of the response
// or, with --json, the node's own JSON.
func PrintResponse[Response any](c Call, path string, query url.Values, describe func(Response) string) error {
	response, raw, err := apiclient.Get[Response](c.Ctx, c.Client, path, query)
	if err != nil {
		return err
	}
	return c.Print(raw, "%s", describe(response))
}

// PrintPosted posts request as JSON to the API path. It prints the text that describe makes of the response or, with
// --json, the node's own JSON.
func PrintPosted[Request, Response any](c Call, path string, request Request, describe func(Response) string) error {
	response, raw, err := apiclient.Send[Response](c.Ctx, c.Client, http.MethodPost, path, request)
	if err != nil {
		return err
	}
	return c.Print(raw, "%s", describe(response))
}

// SendConfirmed runs a request for which the node may want consent. It first calls send with the value of --yes. If the
// node asks for a confirmation, the person at the terminal sees the node's warning, and after a yes, send is called again
// with true. Without a terminal, or after a no, the node's refusal is returned with the advice to add --yes.
func (c Call) SendConfirmed(send func(confirmed bool) error) error {
	err := send(c.Yes)
	if p, refused := errors.AsType[*api.Problem](err); refused && p.Code == "confirm" && c.Confirm(p.Detail) {
		return send(true)
	}
	return err
}

package creditcmd

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

func (a app) creditCommand() *cobra.Command {
	enable := &cobra.Command{
		Use: "enable", Short: "Switch on credits, caller identities and rate limits, for good", Args: cobra.NoArgs,
	}
	balance := &cobra.Command{Use: "balance [ACCOUNT]", Short: "Print the balance of an account", Args: cobra.MaximumNArgs(1)}
	rate := &cobra.Command{Use: "rate", Short: "Print the price of capacity and its formula", Args: cobra.NoArgs}
	return cli.Parent(&cobra.Command{
		Use: "credit", Short: "Show and move the credits that pay for services",
		Long: `Show and move the credits that pay for services.

An account is a user, node:NAME or key:HEX. Yours is that of your token or, with --data, the node's.`,
	},
		a.ForAdmin(enable, func(c cli.Call) error {
			return c.Change(apiclient.Request{Method: http.MethodPost, Path: "credit/enable"}, "credits are enabled")
		}),
		a.ForAnybody(balance, func(c cli.Call) error {
			return cli.PrintResponse(c, "credit/balance", url.Values{"account": c.Args}, describeBalance)
		}),
		a.ForAnybody(rate, func(c cli.Call) error { return cli.PrintResponse(c, "credit/rate", nil, describeRate) }),
		a.creditTransfer("grant", "Create credits in an account", "credit/grants"),
		a.creditTransfer("revoke", "Take credits back from an account, as after a mistaken grant", "credit/revocations"),
		a.creditTransfer("send", "Send your credits to an account", "credit/transfers"),
		a.creditStatement(),
	)
}

func describeBalance(b api.Balance) string { return fmt.Sprintf("%s has %d\n", b.Account, b.Balance) }

func describeRate(r api.Rate) string {
	return fmt.Sprintf("price:    %d per unit of capacity and hour\nused:     %d of %d units\nformula:  %s\n",
		r.Price, r.Used, r.Offered, r.Formula)
}

// negativeNumber matches cobra's error for an amount such as -5, which it takes for an unknown flag. The user is told
// instead that the amount must be above 0.
var negativeNumber = regexp.MustCompile(`^unknown shorthand flag: '\d'`)

// creditTransfer returns the command "credit VERB ACCOUNT N", which posts the amount N to the API path, and prints the
// balance in the response. about is the command's line in the help.
func (a app) creditTransfer(verb, about, path string) *cobra.Command {
	var request api.TransferRequest
	c := &cobra.Command{Use: verb + " ACCOUNT N", Short: about, Args: cobra.ExactArgs(2)}
	c.Flags().StringVar(&request.Key, "key", "", "idempotency key, such as an invoice number; a repetition books nothing")
	c.Flags().StringVar(&request.Memo, "memo", "", "text for the statement")
	c.SetFlagErrorFunc(func(_ *cobra.Command, err error) error {
		if negativeNumber.MatchString(err.Error()) {
			err = errors.New("the amount must be above 0")
		}
		return cli.Usage(err)
	})
	return a.ForAdmin(c, func(c cli.Call) (err error) {
		request.Account = c.Args[0]
		if request.Amount, err = strconv.ParseInt(c.Args[1], 10, 64); err != nil {
			return cli.Usage(fmt.Errorf("amount %q: want a whole number from 1 to %d", c.Args[1], int64(api.MaxCredits)))
		}
		return cli.PrintPosted(c, path, request, describeBalance)
	})
}

func (a app) creditStatement() *cobra.Command {
	c := &cobra.Command{Use: "statement [ACCOUNT]", Short: "List what an account has paid and received", Args: cobra.MaximumNArgs(1)}
	csv := c.Flags().Bool("csv", false, "print CSV")
	return a.ForAdmin(c, func(c cli.Call) error {
		query := url.Values{"account": c.Args}
		if !*csv {
			return cli.PrintQuery(c, "credit/statement", query, "DAY (UTC)\tKIND\tWITH\tAMOUNT\tMEMO", func(p api.Posting) []string {
				return []string{p.Time.Format(time.DateOnly), p.Kind, p.Counterparty, fmt.Sprintf("%+d", p.Amount), p.Memo}
			})
		}
		if c.JSON {
			return cli.Usage(errors.New("choose --csv or --json"))
		}
		response, err := c.Client.Open(c.Ctx, apiclient.Request{Path: apiclient.Prefix + "credit/statement.csv", Query: query})
		if err != nil {
			return err
		}
		_, err = io.Copy(c.Stdout, response.Body)
		return errors.Join(err, response.Body.Close())
	})
}

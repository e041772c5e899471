package main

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

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

// printResponse gets a path, and prints it as JSON or by describe.
func printResponse[Response any](c adminCall, path string, query url.Values, describe func(Response) string) error {
	response, raw, err := apiclient.Get[Response](c.ctx, c.client, path, query)
	if err != nil {
		return err
	}
	return c.print(raw, "%s", describe(response))
}

// printPosted is printResponse for a POST request.
func printPosted[Request, Response any](c adminCall, path string, request Request, describe func(Response) string) error {
	response, raw, err := apiclient.Send[Response](c.ctx, c.client, http.MethodPost, path, request)
	if err != nil {
		return err
	}
	return c.print(raw, "%s", describe(response))
}

func (a *app) creditCommand() *cobra.Command {
	enable := &cobra.Command{
		Use: "enable", Short: "Switch on credits, caller identities and rate limits, for good", Args: cobra.NoArgs,
	}
	balance := &cobra.Command{Use: "balance [ACCOUNT]", Short: "Print the balance of an account", Args: cobra.MaximumNArgs(1)}
	rate := &cobra.Command{Use: "rate", Short: "Print the price of capacity and its formula", Args: cobra.NoArgs}
	return parent(&cobra.Command{
		Use: "credit", Short: "Show and move the credits that pay for services",
		Long: `Show and move the credits that pay for services.

An account is a user, node:NAME or key:HEX. Yours is that of your token or, with --data, the node's.`,
	},
		a.forAdmin(enable, func(c adminCall) error {
			return c.change(apiclient.Request{Method: http.MethodPost, Path: "credit/enable"}, "credits are enabled")
		}),
		a.forAnybody(balance, func(c adminCall) error {
			return printResponse(c, "credit/balance", url.Values{"account": c.args}, describeBalance)
		}),
		a.forAnybody(rate, func(c adminCall) error { return printResponse(c, "credit/rate", nil, describeRate) }),
		a.creditTransfer("grant", "Create credits in an account", "credit/grants"),
		a.creditTransfer("revoke", "Take credits back from an account, as after a mistaken grant", "credit/revocations"),
		a.creditTransfer("send", "Send your credits to an account", "credit/transfers"),
		a.creditStatement(),
	)
}

// strandedCredits returns a warning if a user who is about to be removed has credits, and else "".
func (c adminCall) strandedCredits(name string) string {
	balance, _, err := apiclient.Get[api.Balance](c.ctx, c.client, "credit/balance", url.Values{"account": {"user:" + name}})
	if err != nil || balance.Balance <= 0 { // mostly, credits are off
		return ""
	}
	return fmt.Sprintf("warning: %s had %d credits. Their services can no longer pay for calls, but still pay their hosts.\n"+
		"  erwik doctor names the account, and erwik credit revoke takes the credits back\n",
		name, balance.Balance)
}

func describeBalance(b api.Balance) string { return fmt.Sprintf("%s has %d\n", b.Account, b.Balance) }

func describeRate(r api.Rate) string {
	return fmt.Sprintf("price:    %d per unit of capacity and hour\nused:     %d of %d units\nformula:  %s\n",
		r.Price, r.Used, r.Offered, r.Formula)
}

// negativeNumber matches the error of cobra, which takes -5 for a flag.
var negativeNumber = regexp.MustCompile(`^unknown shorthand flag: '\d'`)

func (a *app) creditTransfer(verb, about, path string) *cobra.Command {
	var request api.TransferRequest
	c := &cobra.Command{Use: verb + " ACCOUNT N", Short: about, Args: cobra.ExactArgs(2)}
	c.Flags().StringVar(&request.Key, "key", "", "idempotency key, such as an invoice number; a repetition books nothing")
	c.Flags().StringVar(&request.Memo, "memo", "", "text for the statement")
	c.SetFlagErrorFunc(func(_ *cobra.Command, err error) error {
		if negativeNumber.MatchString(err.Error()) {
			err = errors.New("the amount must be above 0")
		}
		return wrongUsage(err)
	})
	return a.forAdmin(c, func(c adminCall) (err error) {
		request.Account = c.args[0]
		if request.Amount, err = strconv.ParseInt(c.args[1], 10, 64); err != nil {
			return wrongUsage(fmt.Errorf("amount %q: want a whole number from 1 to %d", c.args[1], int64(api.MaxCredits)))
		}
		return printPosted(c, path, request, describeBalance)
	})
}

func (a *app) creditStatement() *cobra.Command {
	c := &cobra.Command{Use: "statement [ACCOUNT]", Short: "List what an account has paid and received", Args: cobra.MaximumNArgs(1)}
	csv := c.Flags().Bool("csv", false, "print CSV")
	return a.forAdmin(c, func(c adminCall) error {
		query := url.Values{"account": c.args}
		if !*csv {
			return printQuery(c, "credit/statement", query, "DAY (UTC)\tKIND\tWITH\tAMOUNT\tMEMO", func(p api.Posting) []string {
				return []string{p.Time.Format(time.DateOnly), p.Kind, p.Counterparty, fmt.Sprintf("%+d", p.Amount), p.Memo}
			})
		}
		if c.json {
			return wrongUsage(errors.New("choose --csv or --json"))
		}
		response, err := c.client.Open(c.ctx, apiclient.Request{Path: apiclient.Prefix + "credit/statement.csv", Query: query})
		if err != nil {
			return err
		}
		_, err = io.Copy(c.stdout, response.Body)
		return errors.Join(err, response.Body.Close())
	})
}

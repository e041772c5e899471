package credit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// Parties knows who is behind requests and names.
type Parties interface {
	Caller(*http.Request, authz.Principal) (api.Caller, error)
	Account(name string) (api.Party, error)
	Name(api.Party) string
}

// Handler serves a ledger.
type Handler struct {
	Ledger  *Ledger
	Parties Parties
	// Enable calls [Ledger.Enable] if all nodes are able to charge.
	Enable func(context.Context) error
	Rate   func() api.Rate
}

// Routes returns the API and the page. The public routes also serve keys, and check their callers themselves.
func (h Handler) Routes() []route.Route {
	account := route.String("account", "A user, node:NAME or key:HEX. The default is the caller's.")
	const get, post, base = http.MethodGet, http.MethodPost, route.V1 + "credit/"
	return []route.Route{
		{
			Method: post, Path: base + "enable", Summary: "Switches credits on, for good.", Permission: authz.Admin,
			Handler: route.NoContent(func(c route.Call) error { return h.Enable(c.Context()) }),
		},
		h.row(get, base+"balance", "Returns the balance of an account.", authz.Public, route.Returns(h.balance), account),
		h.row(get, base+"statement", "Lists the postings of an account.", authz.Public, route.Returns(h.list), account,
			route.String("cursor", "The field next of the previous response.")),
		h.row(get, base+"statement.csv", "Exports the postings of an account.", authz.Public,
			route.Handler{Serve: h.export, Response: route.Media("text/csv")}, account),
		h.row(get, base+"rate", "Returns the price of capacity.", authz.Read,
			route.Returns(func(route.Call) (api.Rate, error) { return h.Rate(), nil })),
		h.row(post, base+"grants", "Creates credits in an account.", authz.Admin, route.JSON(h.grant)),
		h.row(post, base+"revocations", "Takes credits back from an account, up to its balance.", authz.Admin, route.JSON(h.revoke)),
		h.row(post, base+"transfers", "Sends the caller's credits to an account.", authz.Public, route.JSON(h.send)),
		h.row(post, base+"bills", "Makes an account pay the caller, even into an overdraft.", authz.Admin, route.JSON(h.bill)),
		h.row(get, "/-/credits", "Shows balances, and resources given and taken.", authz.Read, route.HTML(h.page), account),
	}
}

// row returns a route that works once credits are on.
func (h Handler) row(method, path, summary string, p authz.Permission, handler route.Handler, query ...route.Param) route.Route {
	serve := handler.Serve
	handler.Serve = func(c route.Call) error {
		if c.NoStore(); !h.Ledger.Enabled() {
			return ErrOff
		}
		return serve(c)
	}
	return route.Route{
		Method: method, Path: path, Summary: summary, Permission: p, Limit: route.Costly, Query: query, Handler: handler,
	}
}

// subject returns the account that a request asks about. Unless others is set, it must be the caller's.
func (h Handler) subject(c route.Call, others bool) (api.Party, error) {
	caller, err := h.Parties.Caller(c.R, c.Principal())
	if err != nil {
		return "", err
	}
	account := caller.Party
	if name := c.Query("account"); name != "" {
		account, err = h.existingAccount(name)
	}
	switch {
	case account == api.Anonymous:
		return "", c.Principal().Deny("hold credits")
	case account != caller.Party && !others:
		return "", errForeign
	}
	return account, err
}

var errForeign = api.Refuse(http.StatusForbidden, "forbidden", "use a token of that account, or of an admin",
	"you may see this only for your own account")

func (h Handler) describe(account api.Party) api.Balance {
	return api.Balance{Account: h.Parties.Name(account), Balance: h.Ledger.Balance(account)}
}

func (h Handler) balance(c route.Call) (api.Balance, error) {
	account, err := h.subject(c, c.Principal().CanSeeBalances())
	return h.describe(account), err
}

func (h Handler) postings(c route.Call) ([]api.Posting, error) {
	account, err := h.subject(c, c.Principal().Can(authz.Admin))
	if err != nil {
		return nil, err
	}
	return h.Ledger.statement(account, h.Parties.Name), nil
}

const listLength = 1000

// list has a cursor that counts from the oldest posting, so that new ones do not shift it.
func (h Handler) list(c route.Call) (list api.List[api.Posting], err error) {
	all, err := h.postings(c)
	if err != nil {
		return list, err
	}
	left, err := strconv.Atoi(cmp.Or(c.Query("cursor"), fmt.Sprint(len(all))))
	if err != nil || left < 0 || left > len(all) {
		return list, api.BadRequest("cursor", "%.40q is none that this list has given", c.Query("cursor"))
	}
	if all = all[len(all)-left:]; left > listLength {
		return api.ListOf(all[:listLength], fmt.Sprint(left-listLength)), nil
	}
	return api.ListOf(all, ""), nil
}

func (h Handler) export(c route.Call) error {
	all, err := h.postings(c)
	if err == nil {
		c.W.Header().Set("Content-Type", "text/csv; charset=utf-8")
		c.W.Header().Set("Content-Disposition", `attachment; filename="statement.csv"`)
		writeCSV(c.W, all) // it fails only if the client has left
	}
	return err
}

func (h Handler) grant(c route.Call, r api.TransferRequest) (api.Balance, error) {
	account, err := h.Parties.Account(r.Account)
	if err == nil {
		err = h.Ledger.book(c.Context(), kindGrant, api.Caller{Party: api.Mint}, account, r)
	}
	return h.describe(account), err
}

func (h Handler) revoke(c route.Call, r api.TransferRequest) (api.Balance, error) {
	account, err := h.existingAccount(r.Account)
	if err == nil {
		err = h.Ledger.book(c.Context(), kindRevocation, api.Caller{Party: account}, api.Mint, r)
	}
	if unpaid, ok := errors.AsType[*api.PaymentRequired](err); ok {
		err = api.BadRequest("amount", "the account has only %d", unpaid.Balance)
	}
	return h.describe(account), err
}

// existingAccount also finds a removed user who has had credits, as user:ID.
func (h Handler) existingAccount(name string) (api.Party, error) {
	account, err := h.Parties.Account(name)
	if id, isUser := strings.CutPrefix(name, "user:"); err != nil && isUser && h.Ledger.hasAccount(api.UserParty.Of(id)) {
		return api.UserParty.Of(id), nil
	}
	return account, err
}

// send responds with the sender's balance.
func (h Handler) send(c route.Call, r api.TransferRequest) (api.Balance, error) {
	caller, err := h.Parties.Caller(c.R, c.Principal())
	if err := cmp.Or(err, checkRequest(r)); err != nil {
		return api.Balance{}, err
	}
	if caller.Token == "" && !c.Principal().Can(authz.Operate) {
		return api.Balance{}, h.Ledger.NoToken(caller.Party, r.Amount)
	}
	if caller.Party.Is(api.KeyParty) { // strangers could fill the logs, and probe for the names of users
		return api.Balance{}, api.BadRequest("token", "a key can only pay for calls")
	}
	account, err := h.Parties.Account(r.Account)
	if err == nil {
		err = h.Ledger.book(c.Context(), kindTransfer, caller, account, r)
	}
	return h.describe(caller.Party), err
}

func (h Handler) bill(c route.Call, r api.TransferRequest) (api.Balance, error) {
	caller, callerErr := h.Parties.Caller(c.R, c.Principal())
	account, err := h.Parties.Account(r.Account)
	if err = cmp.Or(callerErr, err); err == nil {
		err = h.Ledger.book(c.Context(), kindBill, api.Caller{Party: account}, caller.Party, r)
	}
	return h.describe(account), err
}

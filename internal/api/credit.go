package api

import "time"

// MaxCredits bounds each price, cap, grant and transfer.
const MaxCredits = 1_000_000_000_000

// Balance is the state of an account. It is negative after an overdraft, and for the mint.
type Balance struct {
	Account string `json:"account"`
	Balance int64  `json:"balance"`
}

// TransferRequest moves credits to an account or, for a bill or revocation, from it.
type TransferRequest struct {
	Account string `json:"account" jsonschema:"required"`
	Amount  int64  `json:"amount" jsonschema:"required"`
	Key     string `json:"key,omitempty"` // requests with one idempotency key are booked once
	Memo    string `json:"memo,omitempty"`
}

// Posting is a line of a statement: a transfer, or the charges of one day.
type Posting struct {
	Time         time.Time `json:"time"`
	Kind         string    `json:"kind"` // grant, revocation, transfer, bill, calls or capacity
	Counterparty string    `json:"counterparty"`
	Memo         string    `json:"memo"`   // of charges, the service
	Units        int64     `json:"units"`  // calls, or seconds of one unit of capacity
	Amount       int64     `json:"amount"` // negative if the account has paid
}

// Capacity sums up the reachable hosts.
type Capacity struct {
	Offered int `json:"offered"`
	Used    int `json:"used"`
}

// Rate is the response of GET credit/rate.
type Rate struct {
	Capacity
	Price   int64  `json:"price"` // credits for one unit of capacity for one hour
	Formula string `json:"formula"`
}

// Tenancy is the capacity that a service uses on a host.
type Tenancy struct {
	Service string
	Owner   Party
	Units   int
}

// PaymentRequired is the gateway's response with status 402.
type PaymentRequired struct {
	Title   string `json:"title"`
	Status  int    `json:"status"`
	Code    string `json:"code"`
	Detail  string `json:"detail"`
	Next    string `json:"next"`
	Price   int64  `json:"price"`
	Balance int64  `json:"balance"`
}

func (p *PaymentRequired) Error() string { return p.Detail }

// Problem returns the fields of an ordinary error response.
func (p *PaymentRequired) Problem() (status int, code, next string) { return p.Status, p.Code, p.Next }

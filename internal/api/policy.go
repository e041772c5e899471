package api

import (
	"encoding/json"
	"time"
)

// Policy is the response of GET policy.
type Policy struct {
	Current   *Proposal  `json:"current,omitempty"` // without one, the built-in policy applies
	Proposals []Proposal `json:"proposals"`         // that can still replace it
	Alarms    []string   `json:"alarms"`
}

// ProposalRequest proposes the script of a page as the next policy.
type ProposalRequest struct {
	Page       string   `json:"page" jsonschema:"required"`
	Revision   string   `json:"revision,omitempty"`   // empty: the current one
	Electorate []string `json:"electorate,omitempty"` // nodes; empty: as before, and at first all members
}

// ApprovalRequest names a proposal by the beginning of its revision or ID.
type ApprovalRequest struct {
	Revision string `json:"revision" jsonschema:"required"`
}

// Proposal is a proposed or adopted policy.
type Proposal struct {
	ID          string   `json:"id"`
	Page        string   `json:"page,omitempty"` // if the caller may read it
	Revision    string   `json:"revision"`
	Predecessor string   `json:"predecessor,omitempty"`
	Electorate  []string `json:"electorate"` // decides on its successor
	Approvals   []string `json:"approvals"`
	Needed      int      `json:"needed"`
	Adopted     bool     `json:"adopted"`
}

// Decision is a call of a policy's function.
type Decision struct {
	Time      time.Time       `json:"time"`
	Revision  string          `json:"revision"` // or "built-in"
	Function  string          `json:"function"`
	Arguments json.RawMessage `json:"arguments"`
	Result    json.RawMessage `json:"result"`
}

// Explanation is the response of GET policy/explain/{service}.
type Explanation struct {
	Decision
	Ranking  []string `json:"ranking"`
	Replayed bool     `json:"replayed"` // a second run of the script gave the same result
}

// Candidates are the arguments of a policy's function rank.
type Candidates struct {
	Service RankedService
	Hosts   []RankedHost // in the built-in order
}

// RankedService is a service as a policy sees it.
type RankedService struct {
	Name   string            `json:"name"`
	Prefer map[string]string `json:"prefer"`
}

// RankedHost is a host as a policy sees it.
type RankedHost struct {
	ID         string            `json:"id"`
	Name       string            `json:"name"`
	Labels     map[string]string `json:"labels"`
	Cost       int               `json:"cost"`
	Reputation int               `json:"reputation"`
}

// Tiers are the rates of outside callers, in calls per second and gateway.
type Tiers struct {
	Address int    `json:"address"` // shared by the new callers of one address
	Total   int    `json:"total"`   // shared by all new callers
	Tiers   []Tier `json:"tiers"`   // the last that a caller reaches applies
}

// Tier is the rate of each caller that has either the score or the credits.
type Tier struct {
	Name    string `json:"name"`
	Score   int    `json:"score"`
	Credits int64  `json:"credits"`
	Rate    int    `json:"rate"`
}

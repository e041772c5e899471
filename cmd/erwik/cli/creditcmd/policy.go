package creditcmd

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a app) policyCommand() *cobra.Command {
	show := &cobra.Command{Use: "show", Short: "Print the policy, open proposals and alarms", Args: cobra.NoArgs}
	propose := &cobra.Command{Use: "propose PAGE", Short: "Propose the script of a page as the next policy", Args: cobra.ExactArgs(1)}
	approve := &cobra.Command{Use: "approve REV", Short: "Approve a proposal, as this node's operator", Args: cobra.ExactArgs(1)}
	explain := &cobra.Command{Use: "explain SERVICE", Short: "Replay the ranking of a service's hosts", Args: cobra.ExactArgs(1)}
	var request api.ProposalRequest
	propose.Flags().StringVar(&request.Revision, "rev", "", "revision of the page (default: the current one)")
	propose.Flags().StringSliceVar(&request.Electorate, "electorate", nil,
		"nodes that decide on the policy after this one (default: as before, and at first all members)")
	return cli.Parent(&cobra.Command{Use: "policy", Short: "Agree on how hosts are ranked, callers limited and capacity priced"},
		a.ForAnybody(show, func(c cli.Call) error { return cli.PrintResponse(c, "policy", nil, describePolicy) }),
		a.ForAdmin(propose, func(c cli.Call) error {
			request.Page = c.Args[0]
			return cli.PrintPosted(c, "policy/proposals", request, describeProposal)
		}),
		a.ForAdmin(approve, func(c cli.Call) error {
			return cli.PrintPosted(c, "policy/approvals", api.ApprovalRequest{Revision: c.Args[0]}, describeProposal)
		}),
		a.ForAnybody(explain, func(c cli.Call) error {
			return cli.PrintResponse(c, "policy/explain/"+url.PathEscape(c.Args[0]), nil, describeExplanation)
		}),
	)
}

func describePolicy(p api.Policy) string {
	text := "the built-in policy applies\n"
	if p.Current != nil {
		text = describeProposal(*p.Current)
	}
	for _, alarm := range p.Alarms {
		text += "alarm: " + alarm + "\n"
	}
	return text + strings.Join(api.Map(p.Proposals, describeProposal), "")
}

func describeProposal(p api.Proposal) string {
	state, next := "proposed", fmt.Sprintf("  to approve:  erwik policy approve %.16s --data DIR\n", p.ID)
	if p.Adopted {
		state, next = "adopted", ""
	}
	return fmt.Sprintf("%s: %s, revision %s\n  approved by: %s (%d needed)\n  electorate:  %s\n%s",
		state, cmp.Or(p.Page, "a hidden page"), p.Revision, words.OrDash(strings.Join(p.Approvals, ", ")), p.Needed,
		strings.Join(p.Electorate, ", "), next)
}

func describeExplanation(e api.Explanation) string {
	replay := "failed, or gave another result"
	if e.Replayed {
		replay = "the same result"
	} else if e.Revision == "built-in" {
		replay = "no script; the order is by preferred labels, host cost, reputation and a hash"
	}
	return fmt.Sprintf("ranking:   %s\nrevision:  %s\ndecided:   %s\ninputs:    %s\nreplay:    %s\n",
		words.OrDash(strings.Join(e.Ranking, ", ")), e.Revision, cli.LocalTime(e.Time), e.Arguments, replay)
}

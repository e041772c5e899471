package meshcmd

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

const banHelp = `Ban nodes, by name or id, from the mesh. Any other node can be banned, also the founder.

All nodes close their links with it, and refuse it even with a new join token. Its
saves that this node already has stay; later ones are not shown. The nodes that it
admitted stay members, unless you add --with-admitted. The command ends with a list
of the secrets to renew.

Bans that the node issued itself no longer count. On a terminal, the command asks
which of them to repeat; elsewhere, and with --yes, it repeats none, and warns. To keep
such a node out, name it too. If the thief has banned anybody, run this on every node.

This needs the operator key, so run it on the machine of the node. "erwik network bans"
lists all bans, and "erwik network unban" takes them back.

A node that has not heard of the ban yet may merge or edit a later save, whose text then
stays. "erwik doctor" lists such pages, and so does this command if you repeat it.

The ban also revokes those of its erasures that wait here for "erwik erase confirm".`

func (a app) networkBan() *cobra.Command {
	var request api.BanRequest
	c := a.AsClientOf(credential.Operator, &cobra.Command{
		Use: "ban NODE...", Short: "Ban nodes from the mesh", Args: cobra.MinimumNArgs(1), Long: banHelp,
		RunE: func(c *cobra.Command, args []string) error {
			request.Node, request.Others = args[0], slices.Clone(args[1:])
			b := &banCall{Call: a.NewCall(c, args), request: request, names: slices.Clone(args)}
			return b.run()
		},
	})
	c.Flags().BoolVar(&request.WithAdmitted, "with-admitted", false, "also ban the nodes that it admitted, and those that they admitted")
	cli.ExplainYes(c, "ask nothing: repeat none of its bans, and accept the risks of banning a sponsor")
	return c
}

// banCall is one run of "network ban".
type banCall struct {
	cli.Call
	request api.BanRequest
	names   []string // of the nodes in the request

	response api.Banned
	raw      json.RawMessage
}

func (b *banCall) run() error {
	if b.Keyboard() != nil && !b.Yes {
		if err := b.askWhichToRepeat(); err != nil {
			return err
		}
	}
	err := b.SendConfirmed(func(confirmed bool) error {
		b.request.Confirm = confirmed
		return b.send(b.request)
	})
	if err != nil {
		return err
	}
	for warning := range strings.Lines(b.response.Warning) {
		fmt.Fprintf(b.Stderr, "warning: %s: %s\n", strings.Join(b.Args, ", "), strings.TrimSpace(warning))
	}
	banned := "banned " + strings.Join(b.names, ", ") + "\n"
	text := banned + b.admittedText() + readmittedText(b.response.Readmitted) + renewalText(b.response.Renew)
	if b.response.SecretUnknown {
		text += "This node takes no shared secret, and cannot see whether others do. Ask at each:  erwik doctor --data DIR\n"
	}
	return b.Print(b.raw, "%s", text)
}

func (b *banCall) send(request api.BanRequest) (err error) {
	b.response, b.raw, err = apiclient.Send[api.Banned](b.Ctx, b.Client, http.MethodPost, "network/ban", request)
	return err
}

// askWhichToRepeat adds to the request each node that is to stay out, although the signer of its ban will be banned.
func (b *banCall) askWhichToRepeat() error {
	trial := b.request
	trial.DryRun = true
	if err := b.send(trial); err != nil {
		return err
	}
	for _, r := range b.response.Readmitted {
		question := fmt.Sprintf("%s was banned by %s, and would be a member again. Unless a thief issued that ban, it should be repeated.", r.Name, strings.Join(b.Args, " or "))
		if b.Ask(question, "Keep "+r.Name+" banned?") {
			b.request.Others = append(b.request.Others, r.Node.String())
			b.names = append(b.names, r.Name)
		}
	}
	return nil
}

// admittedText says what has become of the nodes that the banned ones have admitted.
func (b *banCall) admittedText() string {
	admitted := strings.Join(b.response.Admitted, ", ")
	switch {
	case admitted == "":
		return ""
	case b.response.WithAdmitted:
		return "banned with it, because it admitted them: " + admitted + "\n"
	}
	if b.response.Sponsor { // they are most likely the rest of the team, and may include its own sponsor
		return "This node knows these through it, and they stay members: " + admitted + "\nIf one of them is not yours:  erwik network ban NODE\n"
	}
	text := "It admitted these nodes, which stay members: " + admitted + "\n"
	return text + "To ban them as well:  erwik network ban " + strings.Join(api.Map(b.Args, words.Quote), " ") + " --with-admitted\n"
}

func readmittedText(all []api.NamedNode) string {
	if len(all) == 0 {
		return ""
	}
	names := api.Map(all, func(n api.NamedNode) string { return n.Name })
	return "It had banned these nodes, which are members again: " + strings.Join(names, ", ") + "\n"
}

func renewalText(all []api.Renewal) string {
	if len(all) == 0 {
		return ""
	}
	var text strings.Builder
	text.WriteString("If it was stolen, renew or remove these:\n")
	for _, r := range all {
		fmt.Fprintf(&text, "- %s:  %s\n", r.What, r.Command)
	}
	return text.String()
}

package settingscmd

import (
	"errors"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a app) togetherCommand() *cobra.Command {
	enable := a.ForAdmin(&cobra.Command{
		Use: "enable", Short: "Let people write a page together, on all nodes", Args: cobra.NoArgs,
		Long: `Afterwards the editor shares a draft when its writer presses "Write together".
All nodes must run a release that has this feature. It cannot be switched off again,
and no node can go back to an older release.`,
	}, func(call cli.Call) error {
		now, raw, err := apiclient.Send[api.Together](call.Ctx, call.Client, http.MethodPut, "together", struct{}{})
		return a.printTogether(now, raw, err)
	})
	c := a.ForAdmin(&cobra.Command{Use: "together", Short: "Show whether people can write a page together", Args: cobra.NoArgs},
		func(call cli.Call) error {
			return a.printTogether(apiclient.Get[api.Together](call.Ctx, call.Client, "together", nil))
		})
	c.AddCommand(enable)
	return c
}

// printTogether prints whether real-time collaborative editing is enabled, given the decoded response, raw JSON and
// error of an API request. If the request failed, it returns the error, or advice to upgrade if the node is too old for
// the feature.
func (a app) printTogether(now api.Together, raw []byte, err error) error {
	switch {
	case apiclient.IsUnknownRoute(err):
		return errors.New("this node is too old for writing together; upgrade it")
	case err != nil:
		return err
	case now.Active:
		return a.Print(raw, "writing together is switched on\n")
	case len(now.HeldBackBy) > 0:
		return a.Print(raw, "writing together is off, and these nodes hold it back: %s\n", words.List(now.HeldBackBy))
	}
	return a.Print(raw, "writing together is off; to switch it on: erwik together enable\n")
}

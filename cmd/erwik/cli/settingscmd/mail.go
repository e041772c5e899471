package settingscmd

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

func (a app) mailCommand() *cobra.Command {
	test := &cobra.Command{
		Use: "test ADDRESS", Short: "Send a test mail from the node, and show the server's response", Args: cobra.ExactArgs(1),
	}
	return cli.Parent(&cobra.Command{Use: "mail", Short: "Check the mail server of a node"}, a.ForAdmin(test, testMail))
}

func testMail(c cli.Call) error {
	request := api.MailTestRequest{To: c.Args[0]}
	delivery, raw, err := apiclient.Send[api.Delivery](c.Ctx, c.Client, http.MethodPost, "mail/test", request)
	if err != nil {
		return err
	}
	return printTest(c, delivery, raw)
}

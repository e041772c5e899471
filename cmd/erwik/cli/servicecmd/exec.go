package servicecmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

func (a app) serviceExec() *cobra.Command {
	c := &cobra.Command{
		Use: "exec NAME -- COMMAND [ARGUMENT...]", Short: "Run a command once, beside an instance of a service",
		Long: `Run a command once, with the version, variables and mounts of a deployed process or
container. It runs beside an instance, and reaches its sidecars. It gets no input and no
shell; for one, write: -- sh -c '...'

erwik prints its output, and ends with its exit status. The audit log names the program,
without its arguments.`,
		Args: func(c *cobra.Command, args []string) error {
			if c.ArgsLenAtDash() != 1 || len(args) < 2 {
				return cli.Usage(errors.New("want the name of a service, then --, and then the command"))
			}
			return nil
		},
	}
	return a.ForAdmin(c, func(call cli.Call) error {
		body, err := json.Marshal(api.ExecRequest{Command: call.Args[1:]})
		if err != nil {
			return err
		}
		response, err := call.Client.Open(call.Ctx, apiclient.Request{
			Method: http.MethodPost, Path: apiclient.Prefix + deploymentPath(call.Args[0]) + "/exec",
			Body: bytes.NewReader(body), ContentType: "application/json",
		})
		if err != nil {
			return err
		}
		defer response.Body.Close()
		return followCommand(call, response.Body)
	})
}

// followCommand prints the events of a command, and returns its exit status as an error. A stream that ends without
// one is a failure, because the outcome is then unknown.
func followCommand(c cli.Call, events io.Reader) error {
	for in := json.NewDecoder(events); ; {
		var e api.ExecEvent
		if err := in.Decode(&e); err != nil {
			return fmt.Errorf("the node stopped reporting, so the command may not have finished: %w", err)
		}
		switch err := printExecEvent(c, e); {
		case err != nil:
			return err
		case e.Error != "":
			return errors.New(e.Error)
		case e.Status != nil:
			return cli.Exit(*e.Status)
		}
	}
}

func printExecEvent(c cli.Call, e api.ExecEvent) (err error) {
	switch {
	case c.JSON:
		err = json.NewEncoder(c.Stdout).Encode(e)
	case len(e.Stdout) > 0:
		_, err = c.Stdout.Write(e.Stdout)
	case len(e.Stderr) > 0:
		_, err = c.Stderr.Write(e.Stderr)
	}
	return err
}

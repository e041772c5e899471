package creditcmd

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/services/identity"
	"github.com/erwik/erwik/storage/datadir"
)

func (a app) idCommand() *cobra.Command {
	c := &cobra.Command{Use: "id", Short: "Print the IDs of the node, its services and you", Args: cli.OnlyCommands}
	c.AddCommand(a.idToken())
	return a.ForAnybody(c, func(c cli.Call) error {
		return cli.PrintResponse(c, "identity", nil, func(id api.Identity) string {
			lines := api.Map(id.Services, func(service string) string { return "service  " + service + "\n" })
			return fmt.Sprintf("node     %s\nyou      %s\n%s", id.Node, id.Caller, strings.Join(lines, ""))
		})
	})
}

func (a app) idToken() *cobra.Command {
	c := a.AsClient(&cobra.Command{
		Use: "token --key FILE", Short: "Print a token for external services, by proving a key", Args: cobra.NoArgs,
		Long: "Print a token for external services. It lasts an hour; reputation and credits stay with the key.",
	})
	file := c.Flags().String("key", "", "PEM file with an Ed25519 private key; created if it is missing")
	spend := c.Flags().Int64("spend", 0, "credits that the token may spend in all")
	c.MarkFlagRequired("key")
	c.RunE = func(c *cobra.Command, _ []string) error {
		node, err := url.Parse(a.Node)
		if err != nil {
			return fmt.Errorf("--node %q: %w", a.Node, apiclient.ErrURL)
		}
		key, err := readKey(*file)
		if errors.Is(err, os.ErrNotExist) {
			fmt.Fprintln(a.Stderr, "erwik: creating the key", *file)
			key, err = createKey(*file)
		}
		if err != nil {
			return fmt.Errorf("--key %s: %w", *file, err)
		}
		return cli.PrintPosted(a.NewCall(c, nil), "identity/token",
			identity.Prove(key, node.Host, time.Now(), *spend), func(t api.KeyToken) string { return t.Token + "\n" })
	}
	return c
}

// readKey returns the Ed25519 private key in the PEM file. If the file is missing, the error matches [os.ErrNotExist],
// so that the caller can create one.
func readKey(file string) (ed25519.PrivateKey, error) {
	text, err := cli.ReadTextFile(file)
	if err != nil {
		return nil, err
	}
	if block, _ := pem.Decode([]byte(text)); block != nil {
		parsed, _ := x509.ParsePKCS8PrivateKey(block.Bytes)
		if key, ok := parsed.(ed25519.PrivateKey); ok {
			return key, nil
		}
	}
	return nil, errors.New("want an unencrypted PKCS #8 key, as from: openssl genpkey -algorithm ed25519")
}

// createKey generates an Ed25519 key, writes it as PEM to file, which only its owner can read, and returns it.
func createKey(file string) (ed25519.PrivateKey, error) {
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, err
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
	return key, datadir.WriteSecret(nil, filepath.Dir(file), filepath.Base(file), text)
}

func (a app) trustCommand() *cobra.Command {
	show := &cobra.Command{Use: "show NAME", Short: "Explain the score of a node, service, user or key:HEX", Args: cobra.ExactArgs(1)}
	return cli.Parent(&cobra.Command{Use: "trust", Short: "Show what this node has observed of others"},
		a.ForAnybody(show, func(c cli.Call) error {
			return cli.PrintResponse(c, "trust", url.Values{"name": c.Args}, describeReputation)
		}))
}

func describeReputation(r api.Reputation) string {
	text := fmt.Sprintf("%s scores %d of 100\n  %s\n", r.Name, r.Score, strings.Join(r.Reasons, "\n  "))
	if r.Tier != "" {
		text += fmt.Sprintf("tier %s: %d calls a second from outside\n", r.Tier, r.Rate)
	}
	return text
}

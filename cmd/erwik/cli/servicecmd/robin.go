package servicecmd

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/services/zone"
)

// robinOptions holds the flags of "erwik robin": which service's addresses to write, and how to reach the DNS provider.
type robinOptions struct {
	rotationOptions
	provider, server, keyFile string
	dryRun                    bool
}

func (a app) robinCommand() *cobra.Command {
	var o robinOptions
	c := a.AsClient(&cobra.Command{
		Use: "robin ZONE", Short: "Write the addresses of a service into a DNS zone, in turn", Args: cobra.ExactArgs(1),
		Long: `Write the addresses of a service into a DNS zone that another server keeps.

They are written when an instance comes or goes, and rotated after some calls, at most
once a minute. A zone keeps its records while no instance works. Addresses such as
127.0.0.1, which only one machine can use, are left out.

The key is in --key-file or ERWIK_ZONE_KEY:
a TSIG key as NAME:SECRET or ALGORITHM:NAME:SECRET for rfc2136, else the token of the
provider. For rfc2136, name the server, as in --server ns1.example.org:53.
Run this on one machine only.`,
		RunE: func(c *cobra.Command, args []string) error {
			z, err := o.open(a.Getenv, args[0])
			if err != nil {
				return err
			}
			o.Name = cmp.Or(o.Name, o.Service+"."+args[0])
			o.Once = o.Once || o.dryRun && o.Every == 0
			return runRotation(c.Context(), o.rotationOptions, a.API(), z, a.Stdout, a.Stderr)
		},
	})
	f := c.Flags()
	f.StringVar(&o.Service, "service", "", "the service")
	f.StringVar(&o.Name, "name", "", "name of the records (default: SERVICE.ZONE)")
	f.IntVar(&o.Every, "every", 0, "rotate after so many calls; 0 = only when an instance comes or goes")
	f.IntVar(&o.Records, "records", 0, "write only so many addresses, the first ones; 0 = all")
	f.StringVar(&o.provider, "provider", "rfc2136", "rfc2136, digitalocean or dynadot")
	f.StringVar(&o.server, "server", "", "HOST:PORT of the name server for rfc2136; the address of the API for others")
	f.StringVar(&o.keyFile, "key-file", "", "file with the key (or set ERWIK_ZONE_KEY)")
	f.BoolVar(&o.Once, "once", false, "write once, and end")
	f.BoolVar(&o.dryRun, "dry-run", false, "print the addresses, and write nothing")
	return c
}

// open returns a client that updates the named DNS zone at the chosen provider, or nil for a dry run. The key comes
// from --key-file, or else from ERWIK_ZONE_KEY in getenv.
func (o *robinOptions) open(getenv func(string) string, name string) (zone.Zone, error) {
	if o.Service == "" {
		return nil, cli.Usage(errors.New("--service is missing"))
	}
	key := getenv("ERWIK_ZONE_KEY")
	if o.keyFile != "" {
		text, err := cli.ReadTextFile(o.keyFile)
		if err != nil {
			return nil, fmt.Errorf("read the key: %w", err)
		}
		key = strings.TrimSpace(text)
	}
	switch {
	case o.dryRun:
		return nil, nil
	case o.provider == "digitalocean":
		return &zone.DigitalOcean{Zone: name, Token: key, API: cmp.Or(o.server, "https://api.digitalocean.com")}, nil
	case o.provider == "dynadot":
		return &zone.Dynadot{Zone: name, Key: key, API: cmp.Or(o.server, "https://api.dynadot.com")}, nil
	case o.provider != "rfc2136":
		return nil, cli.Usage(fmt.Errorf("--provider %q: want rfc2136, digitalocean or dynadot", o.provider))
	case o.server == "":
		return nil, cli.Usage(errors.New("--server is missing: HOST:PORT of the name server that accepts updates"))
	}
	u := &zone.Update{Zone: name, Server: o.server, Algorithm: "hmac-sha256"}
	switch parts := strings.Split(key, ":"); len(parts) {
	case 1:
		if key != "" {
			return nil, cli.Usage(errors.New("the key has no name: want NAME:SECRET"))
		}
	case 2:
		u.Key, u.Secret = parts[0], parts[1]
	default:
		u.Algorithm, u.Key, u.Secret = parts[0], parts[1], parts[2]
	}
	return u, nil
}

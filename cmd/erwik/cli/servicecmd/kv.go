package servicecmd

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a app) kvCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{Use: "kv", Short: "Store keys and objects in buckets"}, a.kvPut(), a.kvGet(), a.kvRemove(), a.kvList(), a.kvQuota())
}

func (a app) kvQuota() *cobra.Command {
	c := &cobra.Command{Use: "quota BUCKET SIZE", Short: "Allow a bucket more writes, such as 64MiB in all", Args: keyFirst(cobra.ExactArgs(2))}
	return a.ForAdmin(c, func(c cli.Call) error {
		size := words.ParseSize(c.Args[1])
		if size <= 0 {
			return cli.Usage(fmt.Errorf("%q: want a size such as 64MiB", c.Args[1]))
		}
		bucket, raw, err := apiclient.Do[api.Bucket](c.Ctx, c.Client, apiclient.Request{
			Method: http.MethodPut, Path: apiclient.Prefix + "quotas/" + url.PathEscape(c.Args[0]),
			Body: strings.NewReader(fmt.Sprintf(`{"bytes":%d}`, size)), ContentType: "application/json",
		})
		if err != nil {
			return err
		}
		return a.Print(raw, "%s has used %s of %s\n", bucket.Bucket, words.Size(uint64(bucket.Used)), words.Size(uint64(bucket.Quota)))
	})
}

// keyFirst returns an argument validator for the key-value commands. It first runs the count validator. If there are at
// least two arguments, they must begin with a valid bucket name and a non-empty key. Both become part of a URL, where a
// slash in the bucket or an empty key would address another resource.
func keyFirst(count cobra.PositionalArgs) cobra.PositionalArgs {
	return cobra.MatchAll(count, func(_ *cobra.Command, args []string) error {
		if len(args) < 2 {
			return nil
		}
		if err := subject.CheckBucket(args[0]); err != nil {
			return cli.Usage(err)
		}
		if args[1] == "" {
			return cli.Usage(errors.New("the key is empty"))
		}
		return nil
	})
}

func keyPath(args []string) string { return "kv/" + args[0] + "/" + url.PathEscape(args[1]) }

func (a app) kvPut() *cobra.Command {
	c := &cobra.Command{
		Use: "put BUCKET KEY VALUE", Short: "Store a value, and print its URI; - reads it from standard input",
		Args: keyFirst(cobra.ExactArgs(3)),
	}
	ttl := c.Flags().String("ttl", "", "keep it only in the cache, for a time such as 10s (default: durable)")
	cli.TakeDays(c.Flags(), "ttl")
	return a.ForEditor(c, func(c cli.Call) error {
		key, raw, err := apiclient.Do[api.Key](c.Ctx, c.Client, apiclient.Request{
			Method: http.MethodPut, Path: apiclient.Prefix + keyPath(c.Args), Query: url.Values{"ttl": {*ttl}}, Body: a.payload(c.Args[2]),
			Length: a.payloadSize(c.Args[2]),
		})
		if err != nil {
			return err
		}
		return a.Print(raw, "%s\n", key.URI)
	})
}

// payloadSize returns how many bytes will be uploaded if argument is "-" and standard input is a large regular file, so
// that the node can refuse too many before the upload. In all other cases it returns 0, which means unknown.
func (a app) payloadSize(argument string) int64 {
	file, ok := a.Stdin.(*os.File)
	if argument != "-" || !ok {
		return 0
	}
	info, statErr := file.Stat()
	at, seekErr := file.Seek(0, io.SeekCurrent)
	if statErr != nil || seekErr != nil || !info.Mode().IsRegular() || info.Size()-at < 1<<20 { // files below /proc lie about their size
		return 0
	}
	return info.Size() - at
}

func (a app) kvGet() *cobra.Command {
	c := &cobra.Command{Use: "get {BUCKET KEY | URI}", Short: "Print a value", Args: keyFirst(cobra.RangeArgs(1, 2))}
	return a.ForEditor(c, func(c cli.Call) error {
		request := apiclient.Request{Path: apiclient.Prefix + "objects", Query: url.Values{"uri": c.Args}}
		if len(c.Args) == 2 {
			request = apiclient.Request{Path: apiclient.Prefix + keyPath(c.Args)}
		}
		response, err := c.Client.Open(c.Ctx, request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		return a.printValue(response.Body)
	})
}

// printValue copies a value of the key-value store from a response body to standard output. With --json it prints an
// object instead, with the field data for text, or data_base64 for other bytes.
func (a app) printValue(from io.Reader) error {
	if !a.JSON {
		_, err := io.Copy(cli.Verbatim(a.Stdout), from)
		if cli.IsTerminal(a.Stdout) {
			fmt.Fprintln(a.Stdout)
		}
		return err
	}
	switch data, err := io.ReadAll(from); {
	case err != nil:
		return err
	case utf8.Valid(data):
		return a.PrintJSON(map[string]string{"data": string(data)})
	default:
		return a.PrintJSON(map[string][]byte{"data_base64": data})
	}
}

func (a app) kvRemove() *cobra.Command {
	c := &cobra.Command{Use: "rm BUCKET KEY", Short: "Delete a key", Args: keyFirst(cobra.ExactArgs(2))}
	return a.ForEditor(c, func(c cli.Call) error {
		return c.Change(apiclient.Request{Method: http.MethodDelete, Path: keyPath(c.Args)}, "deleted "+c.Args[1])
	})
}

func (a app) kvList() *cobra.Command {
	c := &cobra.Command{Use: "ls [BUCKET]", Short: "List the buckets, or the keys of one", Args: cobra.MaximumNArgs(1)}
	return a.ForEditor(c, func(c cli.Call) error {
		if len(c.Args) == 0 {
			return cli.PrintList(c, "kv", "BUCKET\tKEYS\tUSED\tQUOTA\tOBJECTS", func(b api.Bucket) []string {
				return []string{b.Bucket, fmt.Sprint(b.Keys), words.Size(b.Used), words.Size(b.Quota), words.Size(b.ObjectBytes)}
			})
		}
		if err := subject.CheckBucket(c.Args[0]); err != nil {
			return cli.Usage(err)
		}
		return cli.PrintList(c, "kv/"+c.Args[0], "KEY\tKIND\tSIZE\tEXPIRES IN", func(k api.Key) []string {
			if k.Expires.IsZero() {
				return []string{k.Key, k.Kind, words.Size(k.Size), ""}
			}
			return []string{k.Key, k.Kind, words.Size(k.Size), words.Duration(max(0, time.Until(k.Expires)))}
		})
	})
}

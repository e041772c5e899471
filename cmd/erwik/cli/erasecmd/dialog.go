package erasecmd

import (
	"bufio"
	"fmt"
	"net/http"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

// eraseDialog asks a person at a terminal which matches of a text are to be erased. Each answer may narrow request, and
// plan is the node's latest preview of that request.
type eraseDialog struct {
	call    cli.Call
	answers *bufio.Reader
	request api.EraseRequest
	plan    api.ErasePlan
}

// run guides the user through permanently erasing a text from the wiki's history. It asks about matches that may be
// accidental, prints the plan of what would be erased, and asks for confirmation; if the user declines, it returns
// errDeclined. The final request identifies the printed plan, so the node erases only what the user has seen.
func (d *eraseDialog) run() error {
	for _, step := range []func() error{d.send, d.askAboutWords, d.askAboutFiles} {
		if err := step(); err != nil {
			return err
		}
	}
	fmt.Fprint(d.call.Stdout, describePlan(d.plan))
	fmt.Fprintln(d.call.Stderr, "To leave out a page or file, answer no, and add --except PATH.")
	agreed, err := d.ask("Erase this for ever?")
	if err != nil || !agreed {
		return errDeclined
	}
	d.request.Yes, d.request.Plan = true, d.plan.Plan
	if err := d.send(); err != nil {
		return err
	}
	fmt.Fprint(d.call.Stdout, describeBeginning(d.plan))
	return nil
}

// send posts d.request to the node, and keeps the response in d.plan. Until d.request.Yes is set, this is a preview,
// and erases nothing.
func (d *eraseDialog) send() (err error) {
	d.plan, _, err = apiclient.Send[api.ErasePlan](d.call.Ctx, d.call.Client, http.MethodPost, "erasures", d.request)
	return err
}

// askAboutWords shows the longer words that contain the text to be erased, such as "Annual" for "Ann", and asks whether
// to erase it from them too. After a no, it fetches a new plan with whole words only.
func (d *eraseDialog) askAboutWords() error {
	if d.request.WholeWords || len(d.plan.LongerWords) == 0 {
		return nil
	}
	fmt.Fprintf(d.call.Stderr, "It is also a part of longer words:\n%s", describeMatches(d.plan.LongerWords))
	if agreed, err := d.ask("Erase it from these words too?"); err != nil || agreed {
		return err
	}
	d.request.WholeWords = true
	return d.send()
}

// askAboutFiles shows the binary files whose bytes contain the text to be erased, perhaps by chance, and asks whether
// to destroy them. After a no, it fetches a new plan without them.
func (d *eraseDialog) askAboutFiles() error {
	if d.request.SkipBinary || len(d.plan.BinaryFiles) == 0 {
		return nil
	}
	fmt.Fprintln(d.call.Stderr, "It is also in the bytes of binary files, perhaps by chance:")
	for _, item := range d.plan.Items {
		if item.Binary {
			fmt.Fprintf(d.call.Stderr, "  %s\n%s", item.Path, describeMatches(item.Matches))
		}
	}
	if agreed, err := d.ask("Destroy these files too?"); err != nil || agreed {
		return err
	}
	d.request.SkipBinary = true
	return d.send()
}

// ask repeats question until the person types yes or no. There is no default, because either answer can do harm: one
// destroys data, and the other leaves a secret. At the end of the input it returns errDeclined.
func (d *eraseDialog) ask(question string) (agreed bool, err error) {
	for {
		fmt.Fprintf(d.call.Stderr, "%s [y/n] ", question)
		answer, err := d.answers.ReadString('\n')
		if err != nil {
			return false, errDeclined
		}
		switch strings.ToLower(strings.TrimSpace(answer)) {
		case "y", "yes":
			return true, nil
		case "n", "no":
			return false, nil
		}
	}
}

package peoplecmd

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
)

func warnOfPassword(c cli.Call, user api.User) {
	if user.Warning != "" {
		fmt.Fprintln(c.Stderr, "warning:", user.Warning)
	}
}

func (a app) userPassword() *cobra.Command {
	var file string
	c := a.ForAdmin(&cobra.Command{Use: "passwd NAME", Short: "Set a password, and end the user's logins and tokens", Args: cobra.ExactArgs(1)}, func(c cli.Call) error {
		password, err := a.readPassword(file)
		if err != nil {
			return err
		}
		return patchUser(c, api.UserRequest{Password: password}, "set the password of")
	})
	c.Flags().StringVar(&file, "password-file", "-", "file with the password; - is standard input")
	return c
}

// readPassword returns the password in file, or on standard input for "-", without the blanks and line ends that
// editors add around it. On a terminal it asks twice instead, and shows nothing. An empty password is an error.
func (a app) readPassword(file string) (password string, err error) {
	switch {
	case file != "-":
		password, err = cli.ReadTextFile(file)
		password = strings.TrimSpace(password)
	case a.Keyboard() == nil:
		password, err = cli.ReadText("standard input", a.Stdin)
		password = strings.TrimSpace(password)
	default:
		password, err = a.askPassword()
	}
	switch {
	case err != nil:
		return "", fmt.Errorf("read password: %w", err)
	case password == "":
		return "", errors.New("read password: it is empty")
	case !utf8.ValidString(password):
		return "", errors.New("read password: it is not UTF-8")
	}
	return password, nil
}

func (a app) askPassword() (string, error) {
	var typed [2][]byte
	for i, prompt := range []string{"Password: ", "The same again: "} {
		fmt.Fprint(a.Stderr, prompt)
		var err error
		if typed[i], err = term.ReadPassword(int(a.Keyboard().Fd())); err != nil {
			return "", err
		}
		fmt.Fprintln(a.Stderr)
	}
	if !bytes.Equal(typed[0], typed[1]) {
		return "", errors.New("the two differ")
	}
	return string(typed[0]), nil
}

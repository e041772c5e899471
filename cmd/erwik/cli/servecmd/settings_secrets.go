package servecmd

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/lib/words"
)

// secrets reads the shared secret, the join token, the edit token, and the passwords for mail and single sign-on into
// s, from the files that their flags name. Without --secret-file, the shared secret comes from ERWIK_SECRET in getenv,
// or else from file, the decoded configuration file.
func (s *settings) secrets(getenv func(string) string, file map[string]any) error {
	if s.Secret = getenv("ERWIK_SECRET"); s.Secret == "" {
		v, isText := file["secret"].(string)
		if _, found := file["secret"]; found && !isText {
			return cli.Usage(errors.New("secret: put it in quotes"))
		}
		s.Secret = v
	}
	if s.secretFile != "" {
		text, err := readSecret("secret", s.secretFile, "erwik token secret")
		if err != nil {
			return err
		}
		if s.Secret = text; strings.TrimSpace(s.Secret) == "" {
			return cli.Usage(fmt.Errorf("secret file %s is empty", s.secretFile))
		}
	}
	if s.Secret = strings.TrimSpace(s.Secret); s.Secret != "" {
		token, err := cluster.ParseToken(s.Secret)
		if err != nil {
			return cli.Usage(err)
		}
		s.Secret, s.weakSecret = token.Secret, len(s.Secret) < advisedSecret
	}
	if s.tokenFile != "" && s.JoinCarried == "" {
		if s.Token != "" {
			return cli.Usage(errors.New("--token-file and --token: use only one of them"))
		}
		text, err := cli.ReadTextFile(s.tokenFile)
		if err != nil {
			return fmt.Errorf("read join token: %w", err)
		}
		s.Token = strings.TrimSpace(text)
		if err := s.CheckToken(); err != nil {
			return cli.Usage(err)
		}
	}
	for secret, file := range map[*string]string{&s.Accounts.OIDC.ClientSecret: s.oidcSecretFile, &s.Mail.Password: s.smtpPasswordFile} {
		if file != "" {
			text, err := cli.ReadTextFile(file)
			if err != nil {
				return fmt.Errorf("read secret: %w", err)
			}
			*secret = strings.TrimSpace(text)
		}
	}
	if s.editTokenFile != "" {
		text, err := readSecret("edit token", s.editTokenFile, newEditToken)
		if err != nil {
			return err
		}
		if s.EditToken = strings.TrimSpace(text); len(s.EditToken) < minEditToken {
			return cli.Usage(fmt.Errorf("edit token in %s: %d bytes, want at least %d. Create one: %s", s.editTokenFile, len(s.EditToken), minEditToken, newEditToken))
		}
	}
	return nil
}

// secretFiles returns the paths of all files in s that may hold secrets, so that the node can keep them out of the
// wiki. The configuration file is among them, because its URLs can have passwords.
func (s *settings) secretFiles() []string {
	all := []string{s.config, s.tokenFile, s.secretFile, s.editTokenFile, s.oidcSecretFile, s.smtpPasswordFile, s.TLSKey}
	return slices.DeleteFunc(all, func(file string) bool { return file == "" })
}

// readSecret returns the content of a file that holds a secret. The what argument describes the secret in errors, such
// as "edit token". If the file is missing, the error suggests running create, a shell command that prints a new secret.
func readSecret(what, file, create string) (string, error) {
	text, err := cli.ReadSecretFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("read %s: %w\n  To create one: %s > %s", what, err, create, words.Quote(file))
	}
	if err != nil {
		return "", fmt.Errorf("read %s: %w", what, err)
	}
	return text, nil
}

const (
	// advisedSecret is the length in bytes below which a shared secret gets a warning.
	advisedSecret = 22
	// minEditToken is the length of the shortest edit token in bytes.
	minEditToken = 8
	// newEditToken is a command that prints an edit token.
	newEditToken = "head -c 12 /dev/urandom | base64"
)

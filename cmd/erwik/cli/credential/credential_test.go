package credential

import (
	"strings"
	"testing"
)

func TestSecretsInVariables(t *testing.T) {
	for _, variable := range []string{tokenVariable, keyVariable} {
		choose := func(value string) (Credential, error) {
			return Choose(Programs, Call{Getenv: func(name string) string { return map[string]string{variable: value}[name] }})
		}
		for value, want := range map[string]string{"secret\r": "secret", " \tsecret\r\n": "secret", "密 码": "密 码", "\r": ""} {
			if got, err := choose(value); err != nil || got.Secret != want {
				t.Errorf("%s=%q gives %q, %v", variable, value, got.Secret, err)
			}
		}
		_, err := choose("secret\r\nmore")
		if err == nil || !strings.Contains(err.Error(), variable+` has the invalid character '\r' at byte 7`) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s with two lines: %v", variable, err)
		}
	}
}

package audit

import "testing"

func TestActionsReadInEnglishAsStored(t *testing.T) {
	for _, message := range []string{
		"added the editor ann",
		"added the webhook 7",
		"changed ann: name anna, role admin, e-mail address, something of a later release",
		"changed @crew: created, added ann",
		"changed the settings of logins: lifetime 2h, passwords false",
		`joined as reader through single sign-on, with the identity "100%s"`,
	} {
		shown := parseAction(message).String()
		if shown != message {
			t.Errorf("%q is shown as %q", message, shown)
		}
	}
}

package node

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestResetsEndTokens(t *testing.T) {
	t.Parallel()
	const password = "password=kettle+marble+window&again=kettle+marble+window"
	// Each returns what it has told, before or afterwards. browser is logged in as ann.
	for name, reset := range map[string]func(operator, browser caller) string{
		"an admin ends all logins": func(operator, _ caller) string {
			return strings.Join(api.Warnings(operator.send("DELETE", "users/ann/logins", "").Header()), "")
		},
		"an admin sets the password": func(operator, _ caller) string {
			return strings.Join(api.Warnings(operator.send("PATCH", "users/ann", `{"password": "kettle marble window"}`).Header()), "")
		},
		"an admin's link is used": func(operator, _ caller) string {
			made := operator.send("POST", "invitations", `{"name": "ann"}`)
			link, err := url.Parse(decoded[api.Invitation](operator.t, made.Body.String()).URL)
			if err != nil {
				operator.t.Fatal(err)
			}
			caller{operator.t, operator.node, nil}.want(303, "POST", link.RequestURI(), password)
			return strings.Join(api.Warnings(made.Header()), "")
		},
		"the user ends all logins": func(_, browser caller) string {
			shown := browser.want(200, "GET", "/-/profile/logins", "")
			browser.want(303, "POST", "/-/profile/logins", "action=all&old=gull+tar+rope+oar")
			return shown
		},
		"the user changes the password": func(_, browser caller) string {
			shown := browser.want(200, "GET", "/-/profile", "", `name="revoke_tokens" checked`)
			browser.want(303, "POST", "/-/profile", "action=password&revoke_tokens=on&old=gull+tar+rope+oar&"+password)
			return shown
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			operator := startAsOperator(t, Config{})
			ann, bob := operator.addUser("ann", api.RoleEditor), operator.addUser("bob", api.RoleEditor)
			browser := operator.inBrowser("ann")
			ann.want(200, "GET", "pages", "") // a first password is no reset
			token := decoded[api.Token](t, operator.want(200, "POST", "users/ann/tokens", `{"label": "lost laptop"}`))
			if said := reset(operator, browser); !strings.Contains(said, "lost laptop") {
				t.Errorf("got %q, want the label of the token", said)
			}
			ann.want(401, "GET", "pages", "")
			bob.want(200, "GET", "pages", "")
			operator.want(200, "GET", "access/audit", "", fmt.Sprintf("revoked the token %s of ann", token.ID))
		})
	}
}

package node

import (
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestWikiWithAccountsIsOpenUntilItHasARule(t *testing.T) {
	t.Parallel()
	const notice = "This wiki is new, and open"
	operator := startAsOperator(t, Config{})
	root := operator.addUser("root", api.RoleAdmin)
	root.create("Notes", "a")
	root.want(200, "GET", "/Notes", "", notice, "Close it with an access rule")
	root.lacks("/Notes", "/-/setup")
	for _, forLog := range []bool{false, true} {
		if link, err := operator.node.SetupLink("http://localhost", forLog); link != "" || err != nil {
			t.Errorf("the first admin's link: got %q, %v, want none", link, err)
		}
	}
	operator.restrict("/", "everyone", "everyone")
	root.lacks("/Notes", notice)
}

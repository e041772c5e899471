package integration

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestCommandsWarnOfRedirectedPages(t *testing.T) {
	t.Parallel()
	n := harness.Mesh(t, "elm")[0]
	n.PutFile("Shop/logo.png", []byte("a"))
	n.MustPut("Shop/Prices", "a")
	n.MustPut("Shop/Offers", "[[Prices]] ![[logo.png]]")
	n.AwaitBody("/-/api/v1/backlinks/Shop/Prices", "Shop/Offers")
	for kind, name := range map[string]string{"page": "Prices", "file": "logo.png"} {
		harness.WantText(t, n.Command(kind, "put", name, harness.PlainFile(t, "b"), "--node", "http://"+n.Address),
			"warning: "+name+" takes the place of another page or file in: Shop/Offers\n")
	}
}

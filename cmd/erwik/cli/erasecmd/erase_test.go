package erasecmd

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

func TestReadKeys(t *testing.T) {
	if text, err := readKeys(strings.NewReader("密码x\x7f\r\rsecond\x04rest")); text != "密码\r\rsecond" {
		t.Errorf("%q, %v", text, err)
	}
	for _, keys := range []string{"half\x03", "half"} {
		if text, err := readKeys(strings.NewReader(keys)); err == nil {
			t.Errorf("%q counts as the text %q", keys, text)
		}
	}
}

func TestEraseDialog(t *testing.T) {
	for answers, want := range map[string]string{
		"n\n\nyes\ny\n": `{"kind":"text","yes":true,"plan":"true false","whole_words":true}`,
		"y\nn\ny\n":     `{"kind":"text","yes":true,"plan":"false true","skip_binary":true}`,
		"y\ny\nn\n":     `{"kind":"text"}`,
		"y\n":           `{"kind":"text"}`,
	} {
		var last []byte
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var request api.EraseRequest
			json.NewDecoder(r.Body).Decode(&request)
			last, _ = json.Marshal(request)
			w.Header().Set("Content-Type", "application/json")
			json.NewEncoder(w).Encode(api.ErasePlan{
				Plan:        fmt.Sprint(request.WholeWords, request.SkipBinary),
				LongerWords: []api.ErasedMatch{{Surrounding: "•••eting", Count: 5}}, BinaryFiles: []string{"a.pdf"},
			})
		}))
		var out strings.Builder
		dialog := eraseDialog{
			call:    cli.Call{Env: &cli.Env{Stdout: &out, Stderr: &out}, Ctx: t.Context(), Client: &apiclient.Client{URL: node.URL}},
			answers: bufio.NewReader(strings.NewReader(answers)), request: api.EraseRequest{Kind: api.EraseText},
		}
		err := dialog.run()
		node.Close()
		if string(last) != want || (err == nil) != strings.Contains(want, "yes") || !strings.Contains(out.String(), "5 × •••eting") {
			t.Errorf("%q ends with %s: %v\n%s", answers, last, err, &out)
		}
	}
}

package apiclient

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

const (
	oldStatus     = `{"node":"ab","digest":"cd","name":"elm","version":"0.7.0"}`
	minimumStatus = `{"node":"ab","digest":"cd","name":"elm","version":"3922c293","file_state":"whole"}`
)

// fakeNode answers every request alike, and notes it.
type fakeNode struct {
	level string
	code  int
	body  string
	got   []string
}

func (n *fakeNode) RoundTrip(r *http.Request) (*http.Response, error) {
	n.got = append(n.got, r.Method+" "+path.Base(r.URL.Path))
	w := httptest.NewRecorder()
	w.Header().Set(api.LevelHeader, n.level)
	w.WriteHeader(n.code)
	io.WriteString(w, n.body)
	return w.Result(), nil
}

func (n *fakeNode) client() *Client {
	return &Client{URL: "http://elm.test", Key: "token", HTTP: &http.Client{Transport: n}, Minimum: &Minimum{}}
}

func TestMinimum(t *testing.T) {
	for name, c := range map[string]struct {
		node      fakeNode
		methods   string
		want      string
		isRefused bool
	}{
		"read":              {fakeNode{level: "1", code: 200}, "GET PUT GET", "GET x, PUT x, GET x", false},
		"change":            {fakeNode{level: "1", code: 200}, "PUT PUT", "HEAD healthz, PUT x, PUT x", false},
		"read at 0.8.0":     {fakeNode{code: 200, body: minimumStatus}, "GET PUT", "GET x, GET status, PUT x", false},
		"change at 0.8.0":   {fakeNode{code: 200, body: minimumStatus}, "PUT GET", "HEAD healthz, GET status, PUT x, GET x", false},
		"read at 0.7.0":     {fakeNode{code: 200, body: oldStatus}, "GET", "GET x, GET status", true},
		"change at 0.7.0":   {fakeNode{code: 200, body: oldStatus}, "DELETE PUT", "HEAD healthz, GET status, HEAD healthz, GET status", true},
		"wrong token":       {fakeNode{code: 401}, "GET", "GET x", false},
		"hidden status":     {fakeNode{code: 403}, "PUT PUT", "HEAD healthz, GET status, PUT x, PUT x", false},
		"login of a proxy":  {fakeNode{code: 200, body: "<html>"}, "GET GET", "GET x, GET status, GET x", false},
		"JSON of a proxy":   {fakeNode{code: 404, body: `{"name":"NotFound","version":"2"}`}, "GET", "GET x, GET status", false},
		"node behind a 502": {fakeNode{code: 502, body: "<html>"}, "GET GET", "GET x, GET status, GET x, GET status", false},
	} {
		client := c.node.client()
		for method := range strings.FieldsSeq(c.methods) {
			_, err := client.Open(t.Context(), Request{Method: method, Path: Prefix + "x"})
			if _, isRefused := errors.AsType[*TooOldError](err); isRefused != c.isRefused {
				t.Errorf("%s: %s gives %v", name, method, err)
			}
		}
		if got := strings.Join(c.node.got, ", "); got != c.want {
			t.Errorf("%s: the node got %s, want %s", name, got, c.want)
		}
	}
}

func TestRefusalNamesTheNodeUntilItIsUpgraded(t *testing.T) {
	node := &fakeNode{code: 200, body: oldStatus}
	client := node.client()
	_, err := client.Open(t.Context(), Request{Path: Prefix + "x"})
	for _, want := range []string{`"elm" at http://elm.test`, "0.7.0", "0.8.0 or later", "its saves are kept"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	node.level = api.Level
	if _, err := client.Open(t.Context(), Request{Path: Prefix + "x"}); err != nil {
		t.Error(err)
	}
}

package harness

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
)

// Do sends a request and returns status and body.
func (n *Node) Do(method, path string, header map[string]string, body io.Reader) (int, []byte, error) {
	return n.DoWithin(timing.Patience, method, path, header, body)
}

// DoWithin is Do with a limit of its own.
func (n *Node) DoWithin(limit time.Duration, method, path string, header map[string]string, body io.Reader) (int, []byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, method, "http://"+n.Address+path, body)
	if err != nil {
		return 0, nil, err
	}
	for k, v := range header {
		r.Header.Set(k, v)
	}
	response, err := n.Client.Do(r)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return response.StatusCode, text, err
}

// Get reads JSON below /-/api/v1/.
func (n *Node) Get(path string, v any) error {
	status, text, err := n.Do("GET", "/-/api/v1/"+path, nil, nil)
	if err != nil {
		return err
	}
	if status != http.StatusOK {
		return fmt.Errorf("GET %s: status %d: %.300s", path, status, text)
	}
	return json.Unmarshal(text, v)
}

// JSONBody is the header of a request with a JSON body.
var JSONBody = map[string]string{"Content-Type": "application/json"}

// GetAs reads JSON below the API with a token.
func (n *Node) GetAs(token, path string, v any) error {
	response := n.Exchange(token, "GET", path, "")
	body, ok := strings.CutPrefix(response, "200 ")
	if !ok {
		return fmt.Errorf("GET %s: %.300s", path, response)
	}
	return json.Unmarshal([]byte(body), v)
}

// Send demands a 2xx response to a request below the API, and returns its body.
func (n *Node) Send(token, method, path, body string) string {
	n.T.Helper()
	status, response, _ := strings.Cut(n.Exchange(token, method, path, body), " ")
	if status[0] != '2' {
		n.T.Fatalf("%s: %s %s: %s %.500s", n.Name, method, path, status, response)
	}
	return response
}

// Exchange returns the status and body of a response. A relative path is below the API.
func (n *Node) Exchange(token, method, path, body string) string {
	if path[0] != '/' {
		path = route.V1 + path
	}
	header := map[string]string{"Content-Type": "application/json"}
	if token != "" {
		header["Authorization"] = "Bearer " + token
	}
	status, response, err := n.Do(method, path, header, strings.NewReader(body))
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(status, " ", string(response))
}

// Expect demands a text in what Exchange returns to a visitor.
func (n *Node) Expect(method, path, body, want string) {
	n.T.Helper()
	NoError(n.T, Holds(n.Exchange("", method, path, body), want))
}

// AwaitBody repeats a visitor's GET until Exchange returns a text, whatever the status.
func (n *Node) AwaitBody(path, want string) {
	n.T.Helper()
	timing.Eventually(n.T, n.Name+" "+path, func() error { return Holds(n.Exchange("", "GET", path, ""), want) })
}

// AwaitStatus repeats a GET with a token until it has a status.
func (n *Node) AwaitStatus(want int, path, token string) {
	n.T.Helper()
	timing.Eventually(n.T, fmt.Sprint(n.Name, path, " has the status ", want), func() error {
		if status, _, err := n.Do("GET", path, map[string]string{"Authorization": "Bearer " + token}, nil); status != want {
			return fmt.Errorf("%d, %v", status, err)
		}
		return nil
	})
}

// AwaitResponse waits until a GET succeeds with a body that contains a text.
func (n *Node) AwaitResponse(path, want string) {
	n.T.Helper()
	timing.Eventually(n.T, n.Name+path+" has "+want, func() error {
		status, body, err := n.Do("GET", path, nil, nil)
		if err != nil || status != http.StatusOK || !bytes.Contains(body, []byte(want)) {
			return fmt.Errorf("status %d, %v: %s", status, err, body)
		}
		return nil
	})
}

// AwaitHTTP repeats a request until its response has a status and a text.
func (n *Node) AwaitHTTP(status int, text, method, path, body string, header map[string]string) {
	n.T.Helper()
	timing.Eventually(n.T, method+" "+path, func() error {
		got, response, err := n.Do(method, path, header, strings.NewReader(body))
		if err != nil || got != status || !strings.Contains(string(response), text) {
			return fmt.Errorf("%v, status %d, want %d and %q: %.500s", err, got, status, text, response)
		}
		return nil
	})
}

//go:build network || compat

package compat

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/message"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
)

// replay returns the payloads of the kept messages that a node can reach now.
func replay(n *harness.Node, token, pattern string) (payloads []string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), timing.Patience)
	defer cancel()
	address := "http://" + n.Address + route.V1 + "topics/" + url.PathEscape(pattern) + "?from=start"
	r, err := http.NewRequestWithContext(ctx, "GET", address, nil)
	if err != nil {
		return nil, err
	}
	r.Header.Set("Authorization", "Bearer "+token)
	response, err := n.Client.Do(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("replay: %s", response.Status)
	}
	events := message.ReadEvents(response.Body)
	for {
		e, err := events.Next()
		if err != nil || e.Name == "live" {
			return payloads, err
		}
		if e.Name == "message" {
			payloads = append(payloads, e.Data)
		}
	}
}

package integration

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/client"
	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestClient uses the package for Go programs.
func TestClient(t *testing.T) {
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	t.Setenv("ERWIK_NODE", "http://"+n.Address)
	program := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(w, io.MultiReader(strings.NewReader(r.Method+" "+r.URL.RequestURI()+" "), r.Body))
	}))
	t.Cleanup(program.Close)
	ctx, cancel := context.WithTimeout(t.Context(), timing.Patience)
	defer cancel()
	if _, err := client.Resolve(ctx, "echo"); !errors.Is(err, client.ErrNoInstance) {
		t.Errorf("without an instance: %v", err)
	}
	address := strings.TrimPrefix(program.URL, "http://")
	r, err := client.Register(ctx, client.Instance{Service: "echo", Address: address})
	if err != nil {
		t.Fatal(err)
	}
	if found, err := client.Resolve(ctx, "echo"); !slices.Equal(found, []string{address}) {
		t.Fatalf("right after Register: %v, %v", found, err)
	}
	answer, err := client.Call(ctx, "echo", "POST", "/a?b=c", strings.NewReader("text"))
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	if text, err := io.ReadAll(answer.Body); err != nil || string(text) != "POST /a?b=c text" {
		t.Errorf("call: %v %q", err, text)
	}
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	timing.Eventually(t, "it is gone", func() error {
		if _, err := client.Resolve(ctx, "echo"); !errors.Is(err, client.ErrNoInstance) {
			return fmt.Errorf("still there: %v", err)
		}
		return nil
	})
}

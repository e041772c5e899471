// Package client lets Go programs register as services of an erwik mesh, find others and call them, exchange
// messages, and store keys.
//
// It talks to one node, by default the one that the variable ERWIK_NODE names, or http://127.0.0.1:8000.
// ERWIK_EDIT_TOKEN is sent if it is set. All functions may be called concurrently.
//
// This is the only stable Go API of erwik. Its other packages may change in any release.
package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"
	"sync"
	"time"
)

// Instance describes this program. Only Service and Address are required.
type Instance struct {
	Service string `json:"-"`
	ID      string `json:"-"` // default: the name of this machine and the port of Address
	// Address is HOST:PORT, or only :PORT on this machine.
	Address  string            `json:"address"`
	Version  string            `json:"version,omitempty"`
	Doc      string            `json:"doc,omitempty"`
	Owner    string            `json:"owner,omitempty"`
	Labels   map[string]string `json:"labels,omitempty"`
	Weight   int               `json:"weight,omitempty"`
	External bool              `json:"external,omitempty"`
}

// renewEvery is how often a program registers again. After three times as long, it counts as stopped.
const renewEvery = 3 * time.Second

// notInID matches what the ID of an instance can't have.
var notInID = regexp.MustCompile(`[^A-Za-z0-9.-]+`)

// Registration is a registered program. Close it when the program stops.
type Registration struct {
	path string
	stop context.CancelFunc
	done sync.WaitGroup
}

// Register registers this program, and again every few seconds until Close. It waits up to three seconds
// for the node's first health check, so that calls can follow at once.
//
// If the node later refuses a renewal, as it does without a token once the wiki is closed, package log gets the reason,
// once. The program keeps trying.
func Register(ctx context.Context, i Instance) (*Registration, error) {
	if i.ID == "" {
		host, _ := os.Hostname()
		host = strings.Trim(notInID.ReplaceAllString(host[:min(len(host), 50)], "-"), "-.")
		i.ID = cmp.Or(host, "program") + "-" + i.Address[strings.LastIndexByte(i.Address, ':')+1:]
	}
	body, err := json.Marshal(struct {
		Instance
		Check map[string]string `json:"check"`
	}{i, map[string]string{"ttl": (3 * renewEvery).String()}})
	if err != nil {
		return nil, fmt.Errorf("register %s: %w", i.Service, err)
	}
	r := &Registration{path: "/-/api/v1/services/" + url.PathEscape(i.Service) + "/" + url.PathEscape(i.ID)}
	if err := r.put(ctx, body); err != nil {
		return nil, fmt.Errorf("register %s: %w", i.Service, err)
	}
	awaitFirstCheck(ctx, i.Service, i.ID)
	running, stop := context.WithCancel(context.Background())
	r.stop = stop
	r.done.Go(func() { r.renew(running, i.Service, body) })
	return r, nil
}

// renew registers again until ctx ends. A node that gives no answer may be restarting, so only refusals are logged.
func (r *Registration) renew(ctx context.Context, service string, body []byte) {
	tick := time.NewTicker(renewEvery)
	defer tick.Stop()
	reported := ""
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		err := r.put(ctx, body)
		refused, isRefused := errors.AsType[refusal](err)
		switch {
		case err == nil:
			reported = ""
		case isRefused && refused.status < http.StatusInternalServerError && refused.text != reported:
			reported = refused.text
			log.Printf("register %s: the node refuses the renewal, so calls will stop: %s", service, reported)
		}
	}
}

func (r *Registration) put(ctx context.Context, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, renewEvery)
	defer cancel()
	answer, err := send(ctx, http.MethodPut, r.path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	return answer.Body.Close()
}

// Close removes the program from the service.
func (r *Registration) Close() error {
	r.stop()
	r.done.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), renewEvery)
	defer cancel()
	answer, err := send(ctx, http.MethodDelete, r.path, nil)
	if err != nil {
		return fmt.Errorf("deregister: %w", err)
	}
	return answer.Body.Close()
}

// ErrNoInstance means that no instance of a service works.
var ErrNoInstance = errors.New("client: no instance of the service works")

// Resolve returns the addresses of the instances that work. The near ones come first, beginning with another one each time.
func Resolve(ctx context.Context, service string) (addresses []string, err error) {
	answer, err := send(ctx, http.MethodGet, "/-/api/v1/round/"+url.PathEscape(service), nil)
	if err != nil {
		return nil, fmt.Errorf("resolve %s: %w", service, err)
	}
	defer answer.Body.Close()
	var list struct{ Instances []struct{ Address string } }
	if err := json.NewDecoder(answer.Body).Decode(&list); err != nil {
		return nil, fmt.Errorf("resolve %s: %w", service, err)
	}
	for _, i := range list.Instances {
		addresses = append(addresses, i.Address)
	}
	if len(addresses) == 0 {
		return nil, fmt.Errorf("resolve %s: %w", service, ErrNoInstance)
	}
	return addresses, nil
}

// Call sends a request to an instance of a service, over the node. The caller closes the body of the answer.
func Call(ctx context.Context, service, method, path string, body io.Reader) (*http.Response, error) {
	answer, err := send(ctx, method, "/-/call/"+url.PathEscape(service)+"/"+strings.TrimPrefix(path, "/"), body)
	if err != nil {
		return nil, fmt.Errorf("call %s: %w", service, err)
	}
	return answer, nil
}

func editToken() string { return os.Getenv("ERWIK_EDIT_TOKEN") }

// newRequest returns a request to the node.
func newRequest(ctx context.Context, method, path string, body io.Reader) (*http.Request, error) {
	node := cmp.Or(os.Getenv("ERWIK_NODE"), "http://127.0.0.1:8000")
	r, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(node, "/")+path, body)
	if err != nil {
		return nil, err
	}
	r.Header.Set("Accept", "application/json, */*;q=0.5")
	if strings.HasPrefix(path, apiPrefix+"retention/") {
		r.Header.Set("Content-Type", "application/json")
	}
	if token := editToken(); token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	return r, nil
}

func send(ctx context.Context, method, path string, body io.Reader) (*http.Response, error) {
	r, err := newRequest(ctx, method, path, body)
	if err != nil {
		return nil, err
	}
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, err
	}
	if answer.StatusCode/100 == 2 || strings.HasPrefix(path, "/-/call/") {
		return answer, nil
	}
	defer answer.Body.Close()
	var problem struct{ Code, Detail, Next string }
	if err := json.NewDecoder(io.LimitReader(answer.Body, 1<<20)).Decode(&problem); err != nil {
		return nil, refusal{answer.StatusCode, answer.Status}
	}
	if problem.Code == "no_key" {
		return nil, ErrNoKey
	}
	return nil, refusal{answer.StatusCode, problem.Detail + "; " + problem.Next}
}

// refusal is a response of the node with the status of an error.
type refusal struct {
	status int
	text   string
}

func (r refusal) Error() string { return r.text }

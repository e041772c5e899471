package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"
)

type instanceList struct {
	Items []instanceStatus
	Index uint64
}

type instanceStatus struct {
	ID, Address, State string
	Weight             int
	Price              int64
	Deployed           bool
}

// needsGateway reports whether a call may depend on the token, which is never sent to an instance's address.
func (i instanceStatus) needsGateway() bool { return i.Price > 0 || i.Deployed && editToken() != "" }

// watch returns the instances of a service once they have changed after an index, or wait has passed.
func watch(ctx context.Context, service string, index uint64, wait time.Duration) (list instanceList, err error) {
	ctx, cancel := context.WithTimeout(ctx, wait+watchTime)
	defer cancel()
	path := fmt.Sprintf("/-/api/v1/services/%s?index=%d&wait=%s", url.PathEscape(service), index, wait)
	response, err := send(ctx, http.MethodGet, path, nil)
	if err != nil {
		return list, err
	}
	defer response.Body.Close()
	err = json.NewDecoder(response.Body).Decode(&list)
	return list, err
}

// awaitFirstCheck waits until the node knows the health of a new instance. It gives up before a renewal is due.
func awaitFirstCheck(ctx context.Context, service, id string) {
	ctx, cancel := context.WithTimeout(ctx, renewEvery)
	defer cancel()
	checked := func(i instanceStatus) bool { return i.ID == id && i.State != "unknown" }
	list, err := watch(ctx, service, 0, 0)
	for err == nil && !slices.ContainsFunc(list.Items, checked) {
		list, err = watch(ctx, service, list.Index, renewEvery)
	}
}

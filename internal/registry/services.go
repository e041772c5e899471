package registry

import (
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// maxInstance is the largest description of an instance, in bytes.
const maxInstance = 16 << 10

// HideDocs removes the names of pages that a reader may not know of, in place.
func HideDocs(reader authz.Principal, all []api.InstanceStatus) []api.InstanceStatus {
	for i := range all {
		all[i].Doc = visibleDoc(reader, all[i].Doc)
	}
	return all
}

func visibleDoc(reader authz.Principal, doc string) string {
	if strings.Contains(doc, "://") || reader.CanRead(doc) {
		return doc
	}
	return ""
}

// ListServices serves GET services.
func (h Handlers) ListServices(c route.Call) (api.ServiceList, error) {
	items, index := h.Registry.List()
	reader := c.Principal()
	for i := range items {
		items[i].Doc = visibleDoc(reader, items[i].Doc)
	}
	return api.ServiceList{Items: items, Index: index, Ignored: h.Registry.Ignored()}, nil
}

// ListInstances serves GET network/services.
func (h Handlers) ListInstances(c route.Call) ([]api.InstanceStatus, error) {
	return HideDocs(c.Principal(), h.Registry.Instances(c.Client())), nil
}

// GetService serves GET services/{service}, as a long poll if the query has wait.
func (h Handlers) GetService(c route.Call) (list api.InstanceList, err error) {
	query := c.R.URL.Query()
	var index uint64
	var wait time.Duration
	if text := query.Get("index"); text != "" {
		if index, err = strconv.ParseUint(text, 10, 64); err != nil {
			return list, api.BadRequest("index", "%.50q is not a number", text)
		}
	}
	if text := query.Get("wait"); text != "" {
		if wait, err = time.ParseDuration(text); err != nil || wait < 0 {
			return list, api.BadRequest("wait", "%.50q is not a time such as 30s", text)
		}
	}
	client := c.Client()
	if route.IsSet(query.Get("outside")) {
		client = ""
	}
	list = h.Registry.Describe(c.Context(), client, c.Var("service"), route.IsSet(query.Get("healthy")), index, wait)
	list.Items = HideDocs(c.Principal(), list.Items)
	return list, nil
}

// GetRound serves GET round/{service}.
func (h Handlers) GetRound(c route.Call) (api.Round, error) {
	c.NoStore()
	return h.Registry.Nearest(c.Client(), c.Var("service"), route.IsSet(c.Query("all"))), nil
}

// PutInstance serves PUT services/{service}/{id}.
func (h Handlers) PutInstance(c route.Call) (api.Instance, error) {
	body, err := c.Body(maxInstance)
	if err == nil {
		body, err = h.withPayee(c.Principal(), body)
	}
	if err != nil {
		return api.Instance{}, err
	}
	if address, err := netip.ParseAddr(c.Client()); err == nil && address.Unmap().IsLoopback() && c.Host.Proxied(c.R) {
		return api.Instance{}, api.BadRequest("client", "a proxy hides its address; register at the node itself, or name the proxy with --proxy")
	}
	return h.Registry.Register(registrantOf(c), c.Client(), c.Var("service"), c.Var("id"), body)
}

// noteRefusal keeps the registry from blaming a program for a renewal that the node has refused.
func (h Handlers) noteRefusal(c route.Call, refusal error) {
	h.Registry.NoteRefusal(c.Client(), c.Var("service"), c.Var("id"), refusal.Error())
}

// DeleteInstance serves DELETE services/{service}/{id}.
func (h Handlers) DeleteInstance(c route.Call) error {
	return h.Registry.Deregister(registrantOf(c), c.Var("service"), c.Var("id"))
}

func registrantOf(c route.Call) api.Registrant {
	p := c.Principal()
	return api.Registrant{User: p.User, Admin: p.Can(authz.Admin)}
}

package registry

import (
	"io"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// maxRegistry is the largest map of addresses that a program may send, in bytes.
const maxRegistry = 1 << 20

// GetGossip serves the reading part of the gossip interface.
func (h Handlers) GetGossip(c route.Call) error {
	c.NoStore()
	switch c.Var("what") {
	case "list":
		return c.Host.WriteJSON(c.W, c.R, http.StatusOK, h.Registry.Listed(c.Client()))
	case "perform_update":
		return c.Host.WriteJSON(c.W, c.R, http.StatusOK, api.GossipSent{SentTo: h.Registry.SendList(c.Context())})
	}
	c.W.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, err := io.WriteString(c.W, c.Client())
	return err
}

// PostGossip serves the writing part of the gossip interface.
func (h Handlers) PostGossip(c route.Call) (api.Announced, error) {
	body, err := c.Body(maxRegistry)
	if err != nil {
		return api.Announced{}, err
	}
	if c.Var("what") == "register_instance" {
		return api.Announced{Status: "ok"}, h.Registry.Announce(body)
	}
	refused, err := h.Registry.AnnounceAll(body)
	return api.Announced{Status: "ok", Refused: refused}, err
}

package wiki

import (
	"cmp"
	"encoding/json"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/server"
)

const openAPIPath = "/-/openapi.json"

// describeRoutes serves the description of all routes.
func (h *Handler) describeRoutes(w http.ResponseWriter, r *http.Request) error {
	document, err := h.openAPI()
	if err != nil {
		return err
	}
	return server.AnswerJSON(w, r, http.StatusOK, document)
}

func (h *Handler) describe() (json.RawMessage, error) {
	return json.Marshal(route.Describe[server.Problem](cmp.Or(h.Version, "unknown"), h.rows, func(path string) bool {
		return server.IsForPrograms(path) || strings.HasPrefix(path, server.FilesPath)
	}))
}

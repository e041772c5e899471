package brand

import (
	"encoding/json"

	"github.com/erwik/erwik/internal/route"
)

const manifestPath, typeManifest = "/-/manifest.json", "application/manifest+json"

// manifest is a web app manifest, as the W3C specifies it.
type manifest struct {
	Name     string `json:"name"`
	StartURL string `json:"start_url"`
	Display  string `json:"display"`
	Icons    []icon `json:"icons,omitempty"`
}

type icon struct {
	Source string `json:"src"`
	Sizes  string `json:"sizes"`
	Type   string `json:"type"`
}

func (s *Service) serveManifest(c route.Call) error {
	m := manifest{Name: s.Name(), StartURL: "/", Display: "minimal-ui"} // readers need the Back button
	r, err := s.logos.Get(key)
	if err != nil {
		return err
	}
	if r.Value.isKnown() {
		m.Icons = []icon{{Source: s.Current().Logo, Sizes: "any", Type: r.Value.Type}}
	}
	c.W.Header().Set("Content-Type", typeManifest)
	c.W.Header().Set("Cache-Control", "no-cache")
	return json.NewEncoder(c.W).Encode(m)
}

package brand

import (
	"encoding/base64"
	"encoding/json"
	"fmt"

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
	if address := s.Current().Logo; address != "" {
		m.Icons = []icon{{Source: address + "&square=1", Sizes: "any", Type: typeSVG}}
	}
	c.W.Header().Set("Content-Type", typeManifest)
	c.W.Header().Set("Cache-Control", "no-cache")
	return json.NewEncoder(c.W).Encode(m)
}

// squared returns l in the middle of a square. Chromium installs no app whose icon is oblong or small.
func (l logo) squared() logo {
	const frame = `<svg xmlns="http://www.w3.org/2000/svg" width="512" height="512" viewBox="0 0 512 512">` +
		`<image width="512" height="512" href="data:%s;base64,%s"/></svg>`
	return logo{typeSVG, fmt.Appendf(nil, frame, l.Type, base64.StdEncoding.EncodeToString(l.Data))}
}

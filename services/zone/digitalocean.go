package zone

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// DigitalOcean changes a zone at DigitalOcean, by https://docs.digitalocean.com/reference/api/.
type DigitalOcean struct {
	Zone, Token string
	API         string // https://api.digitalocean.com, but for tests
}

type oceanRecord struct {
	ID   int64  `json:"id,omitempty"`
	Type string `json:"type"`
	Name string `json:"name"`
	Data string `json:"data"`
	TTL  int    `json:"ttl"`
}

// Set implements Zone. It changes the records that exist, so that the name always has one. Records with a
// wanted address stay, so a new order costs no write.
func (d *DigitalOcean) Set(ctx context.Context, name string, addresses []netip.Addr) error {
	sub, err := below(name, d.Zone)
	if err != nil {
		return err
	}
	sub = cmp.Or(sub, "@")
	records := d.API + "/v2/domains/" + url.PathEscape(d.Zone) + "/records"
	send := func(method, path string, record *oceanRecord) error {
		text, err := json.Marshal(record)
		if err != nil {
			return err
		}
		return call(ctx, method, records+path, d.Token, bytes.NewReader(text), nil)
	}
	var list struct {
		Records []oceanRecord `json:"domain_records"`
	}
	if err := call(ctx, http.MethodGet, records+"?per_page=200&name="+url.QueryEscape(strings.TrimPrefix(sub+".", "@.")+d.Zone), d.Token, nil, &list); err != nil {
		return fmt.Errorf("read %s at DigitalOcean: %w", d.Zone, err)
	}
	old := make(map[string][]oceanRecord)
	missing := slices.Clone(addresses)
	for _, r := range list.Records {
		if r.Name != sub || r.Type != "A" && r.Type != "AAAA" {
			continue
		}
		address, _ := netip.ParseAddr(r.Data) // an invalid one is not wanted
		if i := slices.Index(missing, address); i >= 0 {
			missing = slices.Delete(missing, i, i+1)
		} else {
			old[r.Type] = append(old[r.Type], r)
		}
	}
	for _, a := range missing {
		record := oceanRecord{Type: kindOf(a), Name: sub, Data: a.String(), TTL: TTL}
		if have := old[record.Type]; len(have) > 0 {
			old[record.Type] = have[1:]
			err = send(http.MethodPut, fmt.Sprint("/", have[0].ID), &record)
		} else {
			err = send(http.MethodPost, "", &record)
		}
		if err != nil {
			return fmt.Errorf("set %s at DigitalOcean: %w", name, err)
		}
	}
	for _, left := range old {
		for _, r := range left {
			if err := call(ctx, http.MethodDelete, fmt.Sprint(records, "/", r.ID), d.Token, nil, nil); err != nil {
				return fmt.Errorf("delete an old address of %s at DigitalOcean: %w", name, err)
			}
		}
	}
	return nil
}

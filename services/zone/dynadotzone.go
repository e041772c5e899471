package zone

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// What the command set_dns2 can write, according to published clients of the API.
const (
	dynadotTypes   = "a aaaa cname email forward mx stealth txt"
	maxDynadotMain = 20  // records of the zone's own name
	maxDynadotSub  = 100 // other records
)

// dynadotZone is a zone as the command get_dns returns it.
type dynadotZone struct {
	Type string          `json:"Type"`
	TTL  json.Number     `json:"TTL"`
	Main []dynadotRecord `json:"MainDomains"`
	Sub  []dynadotRecord `json:"SubDomains"`
}

type dynadotRecord struct {
	Host  string `json:"Subhost"`
	Type  string `json:"RecordType"` // in lower case
	Value string `json:"Value"`
	More  string `json:"Value2"` // such as the priority of a mail server
}

// UnmarshalJSON refuses unknown fields, because rewriting the zone would drop them.
func (r *dynadotRecord) UnmarshalJSON(text []byte) error {
	type plain dynadotRecord
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode((*plain)(r)); err != nil {
		return fmt.Errorf("the record %.200s could not be written back: %w", text, err)
	}
	r.Host, r.Type = strings.ToLower(r.Host), strings.ToLower(r.Type)
	if a, err := netip.ParseAddr(r.Value); err == nil && r.Type == "aaaa" {
		r.Value = a.String()
	}
	return nil
}

func (r dynadotRecord) String() string {
	return strings.TrimSpace(strings.Join([]string{cmp.Or(r.Host, "@"), strings.ToUpper(r.Type), r.Value, r.More}, " "))
}

func (z dynadotZone) records() []dynadotRecord { return slices.Concat(z.Main, z.Sub) }

func (z dynadotZone) isAlias(host string) bool {
	return slices.ContainsFunc(z.records(), func(r dynadotRecord) bool { return r.Host == host && r.Type == "cname" })
}

// with returns a copy in which a host has exactly these addresses.
func (z dynadotZone) with(host string, addresses []netip.Addr) dynadotZone {
	records := &z.Sub
	if host == "" {
		records = &z.Main
	}
	*records = slices.DeleteFunc(slices.Clone(*records), func(r dynadotRecord) bool { return r.Host == host && (r.Type == "a" || r.Type == "aaaa") })
	for _, a := range addresses {
		*records = append(*records, dynadotRecord{Host: host, Type: strings.ToLower(kindOf(a)), Value: a.String()})
	}
	return z
}

// without returns the records that another zone lacks.
func (z dynadotZone) without(other dynadotZone) []dynadotRecord {
	others := other.records()
	return slices.DeleteFunc(z.records(), func(r dynadotRecord) bool { return slices.Contains(others, r) })
}

// validate reports why set_dns2 can't express the zone.
func (z dynadotZone) validate() error {
	for _, r := range z.records() {
		if !slices.Contains(strings.Fields(dynadotTypes), r.Type) {
			return fmt.Errorf("the API rewrites the whole zone, and can't write the record %q", r)
		}
	}
	switch {
	case len(z.Main) == 0:
		return errors.New("the API requires a record for the domain itself; add one")
	case len(z.Main) > maxDynadotMain:
		return fmt.Errorf("the domain itself would have %d records; the API takes %d", len(z.Main), maxDynadotMain)
	case len(z.Sub) > maxDynadotSub:
		return fmt.Errorf("its subdomains would have %d records; the API takes %d", len(z.Sub), maxDynadotSub)
	}
	return nil
}

// query returns the parameters of set_dns2.
func (z dynadotZone) query() url.Values {
	query := url.Values{}
	if z.TTL != "" {
		query.Set("ttl", z.TTL.String())
	}
	for kind, records := range map[string][]dynadotRecord{"main": z.Main, "sub": z.Sub} {
		for i, r := range records {
			n := strconv.Itoa(i)
			if kind == "sub" {
				query.Set("subdomain"+n, r.Host)
			}
			query.Set(kind+"_record_type"+n, r.Type)
			query.Set(kind+"_record"+n, r.Value)
			if r.More != "" {
				query.Set(kind+"_recordx"+n, r.More)
			}
		}
	}
	return query
}

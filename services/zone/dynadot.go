package zone

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"time"
)

// Dynadot changes a zone at Dynadot. Its API replaces all records of a zone at once, so only one program may use it
// at a time.
type Dynadot struct {
	Zone, Key string
	API       string // https://api.dynadot.com, but for tests

	ttl time.Duration
}

// ZoneTTL returns the TTL that the last Set found, or 0. Dynadot has one for the whole zone, which Set leaves as it is.
func (d *Dynadot) ZoneTTL() time.Duration { return d.ttl }

// dynadotStatus is the part that all responses have. Errors come with HTTP status 200.
type dynadotStatus struct{ Status, Error string }

// err returns the error of a command. If the command never ran, as with a bad key or a rate limit, general has the reason.
func (s dynadotStatus) err(general dynadotStatus) error {
	if s.Status == "success" {
		return nil
	}
	return errors.New(cmp.Or(s.Error, general.Error, s.Status, general.Status, "the response has no status"))
}

// Set implements Zone. It refuses a zone that it could not write back whole, and verifies the result.
func (d *Dynadot) Set(ctx context.Context, name string, addresses []netip.Addr) error {
	sub, err := below(name, d.Zone)
	if err != nil {
		return err
	}
	old, err := d.read(ctx)
	if err != nil {
		return err
	}
	seconds, _ := old.TTL.Int64() // 0 if the zone names none
	d.ttl = time.Duration(seconds) * time.Second
	if old.isAlias(sub) {
		return aliasError(name)
	}
	want := old.with(sub, addresses)
	if len(want.without(old))+len(old.without(want)) == 0 {
		return nil
	}
	if err := want.validate(); err != nil {
		return fmt.Errorf("%s at Dynadot stays unchanged: %w", d.Zone, err)
	}
	var response struct{ SetDNSResponse, Response dynadotStatus }
	if err = d.get(ctx, "set_dns2", want.query(), &response); err == nil {
		err = response.SetDNSResponse.err(response.Response)
	}
	if err != nil {
		return fmt.Errorf("set %s at Dynadot: %w", name, err)
	}
	got, err := d.read(ctx)
	if err != nil {
		return fmt.Errorf("verify the change: %w", err)
	}
	if lost, extra := want.without(got), got.without(want); len(lost)+len(extra) > 0 {
		return fmt.Errorf("%s at Dynadot differs from what was written; check the zone: missing %q, unexpected %q", d.Zone, lost, extra)
	}
	return nil
}

func (d *Dynadot) read(ctx context.Context) (dynadotZone, error) {
	var response struct {
		Response       dynadotStatus
		GetDNSResponse struct {
			dynadotStatus
			GetDNS struct{ NameServerSettings dynadotZone }
		}
	}
	err := d.get(ctx, "get_dns", url.Values{}, &response)
	if err == nil {
		err = response.GetDNSResponse.err(response.Response)
	}
	z := response.GetDNSResponse.GetDNS.NameServerSettings
	if err == nil && z.Type != "Dynadot DNS" {
		err = fmt.Errorf("its name servers are %q; choose Dynadot DNS first", z.Type)
	}
	if err != nil {
		return z, fmt.Errorf("read %s at Dynadot: %w", d.Zone, err)
	}
	return z, nil
}

// get sends a command. Errors do not show the key, which is in the address.
func (d *Dynadot) get(ctx context.Context, command string, query url.Values, answer any) error {
	maps.Copy(query, url.Values{"key": {d.Key}, "domain": {d.Zone}, "command": {command}})
	err := call(ctx, http.MethodGet, d.API+"/api3.json?"+query.Encode(), "", nil, answer)
	var failed *url.Error
	if errors.As(err, &failed) {
		return failed.Err
	}
	return err
}

package zone

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	mailRecord  = `{"RecordType":"MX","Value":"mail.example.net","Value2":"10"}`
	wwwRecord   = `{"Subhost":"www","RecordType":"A","Value":"192.0.2.8"}`
	echoRecords = `{"Subhost":"echo","RecordType":"AAAA","Value":"2001:db8:0::1"},{"Subhost":"echo","RecordType":"A","Value":"192.0.2.2"}`
	setSuccess  = `{"SetDnsResponse":{"ResponseCode":0,"Status":"success"}}`
)

func zoneResponse(main string, sub ...string) string {
	return `{"GetDnsResponse":{"ResponseCode":0,"Status":"success","GetDns":{"NameServerSettings":{"Type":"Dynadot DNS","TTL":"300",
		"MainDomains":[` + main + `],"SubDomains":[` + strings.Join(sub, ",") + `]}}}}`
}

// setAtDynadot writes echoRecords to a mock that expects one request for each response. It returns the parameters of set_dns2.
func setAtDynadot(t *testing.T, responses ...string) (d *Dynadot, set []string, err error) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if len(responses) == 0 {
			t.Errorf("unexpected request %s", r.URL)
			return
		}
		if query := r.URL.Query(); query.Get("command") == "set_dns2" {
			for name := range query {
				set = append(set, name+"="+query.Get(name))
			}
		}
		io.WriteString(w, responses[0])
		responses = responses[1:]
	}))
	d = &Dynadot{Zone: "example.org", Key: "secret", API: server.URL}
	err = d.Set(t.Context(), "echo.example.org", addresses[:2])
	server.Close()
	if len(responses) > 0 {
		t.Errorf("%d requests are missing", len(responses))
	}
	return d, set, err
}

// TestDynadot: the other records of the zone are sent back as they were, and a zone that is right is not written.
func TestDynadot(t *testing.T) {
	before := zoneResponse(mailRecord, `{"Subhost":"echo","RecordType":"A","Value":"192.0.2.1"}`, wwwRecord)
	after := zoneResponse(mailRecord, wwwRecord, echoRecords)
	if _, _, err := setAtDynadot(t, after); err != nil {
		t.Error(err)
	}
	d, set, err := setAtDynadot(t, before, setSuccess, after)
	if err != nil || d.ZoneTTL() != 300*time.Second {
		t.Fatalf("TTL %v, %v", d.ZoneTTL(), err)
	}
	slices.Sort(set)
	want := []string{
		"command=set_dns2", "domain=example.org", "key=secret", "main_record0=mail.example.net", "main_record_type0=mx", "main_recordx0=10",
		"sub_record0=192.0.2.8", "sub_record1=192.0.2.2", "sub_record2=2001:db8::1", "sub_record_type0=a", "sub_record_type1=a", "sub_record_type2=aaaa",
		"subdomain0=www", "subdomain1=echo", "subdomain2=echo", "ttl=300",
	}
	if !slices.Equal(set, want) {
		t.Errorf("sent %v, want %v", set, want)
	}
}

// TestDynadotErrors: a zone that would lose something is not written, and every error names its cause.
func TestDynadotErrors(t *testing.T) {
	for want, responses := range map[string][]string{
		"_sip._tcp SRV":               {zoneResponse(mailRecord, `{"Subhost":"_sip._tcp","RecordType":"SRV","Value":"sip.example.org"}`)},
		`unknown field "Value3"`:      {zoneResponse(`{"RecordType":"TXT","Value":"a","Value3":"b"}`)},
		"the domain itself; add":      {zoneResponse("", wwwRecord)},
		"21 records":                  {zoneResponse(strings.Repeat(mailRecord+",", 20) + mailRecord)},
		"101 records":                 {zoneResponse(mailRecord, slices.Repeat([]string{wwwRecord}, 99)...)},
		"is a CNAME":                  {zoneResponse(mailRecord, `{"Subhost":"echo","RecordType":"CNAME","Value":"example.net"}`)},
		"invalid key":                 {`{"Response":{"ResponseCode":"-1","Error":"invalid key"}}`},
		"Too many requests":           {zoneResponse(mailRecord), `{"Response":{"ResponseCode":"-1","Error":"Too many requests"}}`},
		`missing ["www A 192.0.2.8"]`: {zoneResponse(mailRecord, wwwRecord), setSuccess, zoneResponse(mailRecord, echoRecords)},
	} {
		if _, _, err := setAtDynadot(t, responses...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

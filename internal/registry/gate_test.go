package registry

import (
	"net/http"
	"reflect"
	"testing"

	"github.com/erwik/erwik/internal/authz"
)

func TestOnlyTheUserIsNamed(t *testing.T) {
	forged := func() http.Header {
		return http.Header{
			"Remote-User": {"x"}, "Remote_groups": {"x"}, "REMOTE.EMAIL": {"x"}, "X-Forwarded-Email": {"x"}, "X-Webauth-User": {"x"},
			"X-Auth-Request-User": {"x"}, "X-Auth-Token": {"kept"}, "X-Forwarded-For": {"kept"},
		}
	}
	want := http.Header{"X-Auth-Token": {"kept"}, "X-Forwarded-For": {"kept"}}
	got := forged()
	if NameUser(got, nil); !reflect.DeepEqual(got, want) {
		t.Errorf("without a user: got %v, want %v", got, want)
	}

	for name, value := range map[string]string{
		"Remote-User": "zoë", "X-Forwarded-User": "zoë", "X-Forwarded-Preferred-Username": "zoë", "Remote-Name": "王芳",
		"Remote-Groups": "a,b", "X-Forwarded-Groups": "a,b",
	} {
		want.Set(name, value)
	}
	got = forged()
	NameUser(got, &AppUser{Principal: authz.Principal{Identity: authz.Identity{Name: "zoë"}, DisplayName: "王芳"}, Groups: []string{"a", "b"}})
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

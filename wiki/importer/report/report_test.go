package report

import (
	"errors"
	"fmt"
	"reflect"
	"testing"
)

func TestRereadingAFileCountsOnce(t *testing.T) {
	r := New()
	for range 2 {
		for _, file := range []string{"d", "c", "b", "a"} {
			r.Drop("scripts", file, 2)
		}
	}
	want := []Group{{Reason: "scripts", Files: 4, Count: 8, Examples: []string{"a", "b", "c"}}}
	if got := r.Dropped(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}
}

func TestRefusalIsToldFromFailure(t *testing.T) {
	why := errors.New("too large")
	wrapped := fmt.Errorf("read: %w", NewRefusal("a.md", why))
	if !IsRefusal(wrapped) || IsRefusal(why) || wrapped.Error() != "read: a.md: too large" {
		t.Error(wrapped)
	}
}

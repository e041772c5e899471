package services

import (
	"net/http"
	"testing"
)

func TestCallersSetNoInnerHeaders(t *testing.T) {
	h := http.Header{}
	for _, name := range []string{"erwik-subject", "Erwik_Calling_Service", "ERWIK_CALLER", "Erwik-Depth", "Erwik-Transaction"} {
		h.Set(name, "x")
	}
	if dropInnerHeaders(h); len(h) != 1 || h.Get("Erwik-Transaction") != "x" {
		t.Errorf("left %v", h)
	}
}

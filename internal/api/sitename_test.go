package api

import (
	"strings"
	"testing"
)

func TestSiteNames(t *testing.T) {
	for name, valid := range map[string]bool{
		"town": true, "北京\u3000办公室": true, "می\u200cرود": true, strings.Repeat("x", MaxSiteName): true,
		"": false, "town ": false, "a\nb": false, "\xff": false, "a\u202eb": false, strings.Repeat("x", MaxSiteName+1): false,
	} {
		if err := CheckSiteName(name); (err == nil) != valid {
			t.Errorf("%q: %v", name, err)
		}
	}
}

package status

import "testing"

func TestTryItStaysInItsService(t *testing.T) {
	const root = "/-/call/lunch/"
	for _, c := range []struct{ method, path, want string }{
		{"POST", "/order", root + "order"},
		{"GET", "", root},
		{"GET", "/menu/{day}?up=../..#top", root + "menu/{day}?up=../..#top"},
		{"PUT", "/菜单/a b..c", root + "菜单/a%20b..c"},
		{"PATCH", "/../../api/v1/users/ed", ""},
		{"PATCH", "/%2e%2E/.%2e/api", ""},
		{"PATCH", "/..%2f..%2fapi", ""},
		{"PATCH", `/..\..\api`, ""},
		{"PATCH", "/.\t./.\n./api", ""},
		{"GET", "/a/..?x", ""},
		{"GET", "/100%", ""},
		{"PATCH /-/API/V1/USERS/ED", "/", ""},
	} {
		if got := tryURL(root, c.method, c.path); got != c.want {
			t.Errorf("%s %q leads to %q, want %q", c.method, c.path, got, c.want)
		}
	}
}

//go:build foreign

package foreign

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestServiceList: a page, DNS and JSON show one service in the same order, wherever they begin.
func TestServiceList(t *testing.T) {
	t.Parallel()
	port := harness.FreePort(t)
	n := harness.NewNode(t, "e1", "--service-net", "127.0.0.0/8", "--dns", "127.0.0.1:"+port).Start().AwaitReady()
	programs := make(map[string]*httptest.Server)
	for range 3 {
		p := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		t.Cleanup(p.Close)
		address := strings.TrimPrefix(p.URL, "http://")
		programs[address] = p
		body := `{"address":"` + p.URL + `","check":"/"}`
		if status, answer, err := n.Do("POST", "/-/api/v1/round/echo", harness.JSONBody, strings.NewReader(body)); err != nil || status/100 != 2 {
			t.Fatalf("add to the list: %d %v %s", status, err, answer)
		}
	}
	row := regexp.MustCompile(`<b>127\.0\.0\.1:(\d+)</b><td><span class="pill ">Working`)
	shown := func() (page, dns, json []string, err error) {
		_, text, err := n.Do("GET", "/Services/echo", nil, nil)
		if err != nil {
			return nil, nil, nil, err
		}
		for _, found := range row.FindAllSubmatch(text, -1) {
			page = append(page, string(found[1]))
		}
		out, err := exec.Command("dig", "+short", "-p", port, "@127.0.0.1", "echo.service.erwik", "SRV").Output()
		if err != nil {
			return nil, nil, nil, fmt.Errorf("dig: %w", err)
		}
		for line := range strings.Lines(string(out)) {
			dns = append(dns, strings.Fields(line)[2])
		}
		var round struct{ Instances []struct{ Address string } }
		err = n.Get("round/echo", &round)
		for _, i := range round.Instances {
			json = append(json, strings.TrimPrefix(i.Address, "127.0.0.1:"))
		}
		return page, dns, json, err
	}
	same := func(count int) {
		t.Helper()
		took := timing.Eventually(t, "all three show the same", func() error {
			page, dns, json, err := shown()
			if err != nil {
				return err
			}
			for _, list := range [][]string{page, dns, json} {
				if len(list) != count {
					return fmt.Errorf("%v %v %v, want %d", page, dns, json, count)
				}
				at := max(0, slices.Index(list, page[0]))
				if turned := slices.Concat(list[at:], list[:at]); !slices.Equal(turned, page) {
					return fmt.Errorf("the page has %v, another list %v", page, list)
				}
			}
			return nil
		})
		t.Logf("%d instances after %s", count, took)
	}
	same(3)
	n.MustPut("Many", strings.Repeat("Above\n```services\necho\n```\nBelow\n\n", 60))
	timing.Eventually(t, "a page shows 50 lists, and the text around them", func() error {
		_, page, _ := n.Do("GET", "/Many", nil, nil)
		_, json, _ := n.Do("GET", "/many.json", nil, nil)
		story, _, _ := strings.Cut(string(json), `"journal"`)
		got := []int{len(row.FindAll(page, -1)), strings.Count(story, `"address"`), strings.Count(story, "Above"), strings.Count(story, "Below")}
		if want := []int{150, 150, 60, 60}; !slices.Equal(got, want) {
			return fmt.Errorf("%v, want %v", got, want)
		}
		return nil
	})
	for _, p := range programs {
		p.Close()
		break
	}
	same(2)
}

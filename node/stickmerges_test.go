package node

import (
	"fmt"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/carry"
)

func TestStickCountsWhatWaitsForAPerson(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		pages := map[string][3]string{
			"Price":  {"10", "11", "12"},
			"Day":    {"Monday", "Tuesday", "Friday"},
			"Keys":   {"- Zoe\n- Ann\n- Bob\n", "- Ann\n- Bob\n", "- Ann\n- Bob\n- Zoe\n"},
			"Fees":   {"| Ann | 1 | no |\n", "| Bob | 1 | no |\n", "| Ann | 1 | yes |\n"},
			"Errand": {"- milk\n", "- milk\n- eggs\n", "- milk\n- tea\n"},
		}
		town := startAsOperator(t, Config{Name: "town"})
		for name, texts := range pages {
			town.create(name, texts[0])
		}
		village, stick := town.addCarried("village")
		for name, texts := range pages {
			town.want(200, "PUT", "pages/"+name, fmt.Sprintf(`{"text": %q, "base": ["current"]}`, texts[1]))
			village.want(200, "PUT", "pages/"+name, fmt.Sprintf(`{"text": %q, "base": ["current"]}`, texts[2]))
		}
		check := func(report api.CarryReport) {
			t.Helper()
			if *report.Conflicts != 2 || *report.MergesToCheck != 1 {
				t.Errorf("%d conflicts and %d merges to check, want 2 and 1", *report.Conflicts, *report.MergesToCheck)
			}
		}
		village.carry(stick)
		check(town.carry(stick))
		town.wantWithout("/Keys.md", "Zoe") // merged automatically

		village.stop()
		err := Offline(village.node.cfg, func(service *carry.Service) error {
			report, err := service.Visit(t.Context(), stick, api.CarryRequest{}, noProgress)
			if err == nil {
				check(report)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	})
}

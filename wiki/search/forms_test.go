package search

import (
	"fmt"
	"strings"
	"testing"
)

// TestFormsOfAWord: each form finds and marks all others, and comes first although they are more frequent.
func TestFormsOfAWord(t *testing.T) {
	for around, families := range map[string][]string{
		"и":   {"заявка заявки заявку заявкой", "новый новая новых", "отчёт отчетов", "линия линию линий"},
		"und": {"Antrag Anträge Anträgen Antrags", "Haus Häuser", "Müller Mueller", "Öl Oel", "Größe Groesse Größen"},
		"et":  {"demande demander demandées demandait", "cheval chevaux", "envoyer envoyée", "premier première"},
		"los": {"factura facturas", "información informaciones", "nuevo nuevas", "escribir escribió escribían"},
	} {
		for _, family := range families {
			forms, texts := strings.Fields(family), map[string]string{}
			for i, form := range forms {
				texts[fmt.Sprint("P", i)] = around + strings.Repeat(" "+form, 1+3*i)
			}
			x := indexOf(t, texts)
			for i, form := range forms {
				results, _, err := resultsOf(x.Search(t.Context(), Query{Text: form, Limit: 10}))
				if err != nil || len(results) != len(forms) || string(results[0].Name) != fmt.Sprint("P", i) {
					t.Errorf("%s of %q: %v, %v", form, family, results, err)
				}
				for _, r := range results {
					if !strings.Contains(r.Snippet, "<mark>") {
						t.Errorf("%s: nothing is marked in %q", form, r.Snippet)
					}
				}
			}
		}
	}
}

func TestFormsCountInPagesOfTheirLanguage(t *testing.T) {
	x := indexOf(t, map[string]string{
		"A": "The data of the poet Mueller.",
		"B": "The date of the pot.",
		"C": "Los datos.",
	})
	addSegment(t, x, map[string]string{
		"D": "Der Antrag.",
		"E": "Die Urlaubsanträge.",
		"F": "The office of Müller.",
	})
	for query, want := range map[string]string{
		"data": "AC", "poet": "A", "Antrag": "DE", `"Antrag"`: "D", "Müller": "FA", "Mueller": "AF",
	} {
		results, _, err := resultsOf(x.Search(t.Context(), Query{Text: query, Limit: 10}))
		got := ""
		for _, r := range results {
			got += string(r.Name)
		}
		if err != nil || got != want {
			t.Errorf("%s: %s, %v; want %s", query, got, err, want)
		}
	}
}

func TestWhichFormComesFirst(t *testing.T) {
	for query, texts := range map[string][2]string{
		"worte":         {"Das sind die Worte, die wir in der langen Sitzung von ihm und von ihr hatten.", "Ein Make-up aus Worten und Worten."},
		"distributions": {"Les distributions sont dans la liste de nos serveurs.", "The distribution of the distribution."},
		"Müller":        {"Frau Müller, Hauptweg 7, Bonn", "Muller GmbH"},
		"backup":        {"# Backups\n\nThe backups of the backups.", "The office has a printer, a kitchen and a backup."},
	} {
		x := indexOf(t, map[string]string{"Winner": texts[0], "Other": texts[1]})
		results, _, err := resultsOf(x.Search(t.Context(), Query{Text: query, Limit: 10}))
		if err != nil || len(results) != 2 || results[0].Name != "Winner" {
			t.Errorf("%s: %v, %v", query, results, err)
		}
	}
}

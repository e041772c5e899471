package codepage

import "testing"

// The Western and the Central European code page have letters at the same bytes.
func TestLatinCodePagesAreToldApart(t *testing.T) {
	for raw, want := range map[string]string{
		"Wroc\xb3aw":            "Wrocław",
		"Ji\xf8\xed":            "Jiří",
		"12 m\xb3, Gr\xf6\xdfe": "12 m³, Größe",
		"luned\xec, c\x9cur":    "lunedì, cœur",
		"\xbfQu\xe9? S\xf8ren":  "¿Qué? Søren",
	} {
		if got, err := OfText([]byte(raw)).NewDecoder().String(raw); got != want || err != nil {
			t.Errorf("%q: got %q, %v; want %q", raw, got, err, want)
		}
	}
}

package accents

import "testing"

func TestStrip(t *testing.T) {
	if got, want := Strip("Äpfel, élève, ёж, がっこう, 한글, हिंदी"), "Apfel, eleve, еж, がっこう, 한글, हिंदी"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

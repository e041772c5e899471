package collate

import "testing"

func TestStrip(t *testing.T) {
	if got, want := StripAccents("Äpfel, élève, ёж, がっこう, 한글, हिंदी"), "Apfel, eleve, еж, がっこう, 한글, हिंदी"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

package doctext

import "testing"

func TestFormatOf(t *testing.T) {
	for name, want := range map[string]Format{
		"a/Report.PDF": PDF, "a.dotm": Word, "a.xlsx": Excel, "a.ppsx": PowerPoint,
		"a.ods": OpenDocument, "a.csv": Plain, "a.doc": "", "a.pdf/b": "", "pdf": "",
	} {
		if got, ok := FormatOf(name); got != want || ok != (want != "") {
			t.Errorf("FormatOf(%q) = %q, %v, want %q", name, got, ok, want)
		}
	}
}

func TestOnlyFailuresOfTheMachineAreTemporary(t *testing.T) {
	for failure, want := range map[Failure]bool{
		NoText: false, Password: false, TooLong: false, Damaged: false,
		Time: true, Memory: true, PDFsLeftOut: true,
	} {
		if got := failure.Temporary(); got != want {
			t.Errorf("%v: Temporary() = %v, want %v", failure, got, want)
		}
	}
}

package original

import "testing"

func TestIs(t *testing.T) {
	names := []string{"HR/Rita", "Review"}
	for file, want := range map[string]bool{
		"Review.docx": true, "Review  .DocX": true, "Review/Review.docx": true, "HR/Rita.docx": true, "HR/Rita/Review.docx": true,
		"review.docx": false, "Review 2.docx": false, "Review.pdf": false, "Review": false, "Rita.docx": false,
		"Review/Other.docx": false, "Review/Old/Review.docx": false, "Sales/Review.docx": false,
	} {
		if got := Is(file, names...); got != want {
			t.Errorf("Is(%q, %q) = %v, want %v", file, names, got, want)
		}
	}
}

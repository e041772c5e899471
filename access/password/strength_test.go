package password

import "testing"

func TestEasy(t *testing.T) {
	for want, passwords := range map[bool][]string{
		true: {
			"letmein123", "football123", "12345678910", "Password123!", "P@ssw0rd2024", "2024Summer!", "qwertyuiop",
			"passwordpassword", "aaaabbbbcc", "Annabel.K-1984", "erwik123456", "ｆｏｏｔｂａｌｌ１２３",
			"password1234567890", "123456789a", "Aa@123456789", "123456789abc", "q1w2e3r4t5", "qazwsxedcrfv",
		},
		false: {"gull tar rope oar", "gulltarropeoar", "x7#Qm2vLp9", "8302 5519 7746 0281", "海鸥焦油绳子船桨灯塔码头"},
	} {
		for _, password := range passwords {
			if easy, err := isEasy("annabel.k", password); easy != want || err != nil {
				t.Errorf("%q: got %v, %v", password, easy, err)
			}
		}
	}
}

func TestNoListedWordIsTooLong(t *testing.T) {
	found, err := anyListed(func(entry string) bool { return len(entry) > maxListed })
	if found || err != nil {
		t.Errorf("got %v, %v", found, err)
	}
}

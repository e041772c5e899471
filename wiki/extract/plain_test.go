package extract

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/codepage"
	"github.com/erwik/erwik/internal/lib/doctext"
)

func TestEncodings(t *testing.T) {
	const german, chinese = "Größe;Preis\n„Übersicht“;5 €", "姓名,备注\n张三,管理员负责清除积雪。"
	for _, c := range [][2]string{
		{"utf-8", german}, {"utf-16", chinese}, {"utf-16le", german}, {"utf-16be", german},
		{"windows-1252", german}, {"windows-1252", "«été» à l’école, Informação"},
		{"windows-1250", "Michał;Wrocław;żółć"}, {"windows-1250", "Jiří;Plzeň"},
		{"windows-1251", "Имя;Заметка\nИван;«Дворник» убирает снег — №5"},
		{"gbk", chinese}, {"gbk", "姓名,年龄\n张三,30"}, {"big5", "姓名,備註\n張三,管理員負責清除積雪。"},
		{"shift_jis", "名前,メモ\n佐藤,雪かきをします。"}, {"shift_jis", "名前,年齢,住所\n佐藤太郎,30,東京"},
		{"euc-kr", "이름,메모\n관리인이 눈을 치웁니다"},
	} {
		encoding, err := codepage.Find(c[0])
		if err != nil {
			t.Fatal(err)
		}
		raw, err := encoding.NewEncoder().String(c[1])
		if err != nil {
			t.Fatal(err)
		}
		got, err := readPlain(strings.NewReader(raw), int64(len(raw)))
		if err != nil || got.Parts[0] != c[1] {
			t.Errorf("%s: got %q, %v, want %q", c[0], got.Parts, err, c[1])
		}
	}
}

func TestFailures(t *testing.T) {
	for raw, want := range map[string]error{"\ufeff \n": doctext.NoText, "PK\x03\x04\x14": doctext.Damaged, "a\x00\x00\x00\x00b": nil} {
		if _, got := readPlain(strings.NewReader(raw), int64(len(raw))); got != want {
			t.Errorf("%q: got %v, want %v", raw, got, want)
		}
	}
}

func TestColoursOfLogsAreDropped(t *testing.T) {
	const raw = "\x1b[1;31merror\x1b[0m: full"
	if got, err := readPlain(strings.NewReader(raw), int64(len(raw))); err != nil || got.Parts[0] != "error: full" {
		t.Errorf("got %q, %v, want error: full", got.Parts, err)
	}
}

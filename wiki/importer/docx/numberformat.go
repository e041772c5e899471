package docx

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/numeral"
)

// alphabets are the formats that repeat their letters once all are used.
var alphabets = map[string]string{
	"lowerLetter":  numeral.Latin,
	"upperLetter":  strings.ToUpper(numeral.Latin),
	"russianLower": "абвгдежзиклмнопрстуфхцчшщыэюя",
	"russianUpper": "АБВГДЕЖЗИКЛМНОПРСТУФХЦЧШЩЫЭЮЯ",
	"chicago":      "*†‡§",
}

// sequences are the formats with one sign for each of the first numbers.
var sequences = map[string]string{
	"decimalEnclosedCircle":        "①②③④⑤⑥⑦⑧⑨⑩⑪⑫⑬⑭⑮⑯⑰⑱⑲⑳",
	"decimalEnclosedCircleChinese": "①②③④⑤⑥⑦⑧⑨⑩",
	"ideographTraditional":         "甲乙丙丁戊己庚辛壬癸",
	"ideographZodiac":              "子丑寅卯辰巳午未申酉戌亥",
	"aiueoFullWidth":               "アイウエオカキクケコサシスセソタチツテトナニヌネノハヒフヘホマミムメモヤユヨラリルレロワヲン",
	"irohaFullWidth":               "イロハニホヘトチリヌルヲワカヨタレソツネナラムウヰノオクヤマケフコエテアサキユメミシヱヒモセス",
	"ganada":                       "가나다라마바사아자차카타파하",
	"chosung":                      "ㄱㄴㄷㄹㅁㅂㅅㅇㅈㅊㅋㅌㅍㅎ",
}

// formatNumber writes a number in one of Word's formats. It writes digits for those that it does not know, such as
// numbers in words, which depend on the language.
func formatNumber(n int, format string) (written string, known bool) {
	digits := strconv.Itoa(n)
	if alphabet, ok := alphabets[format]; ok {
		return numeral.Symbolic(n, alphabet), true
	}
	if signs, ok := sequences[format]; ok {
		written = numeral.Fixed(n, signs)
		return written, written != digits
	}
	switch format {
	case "", "decimal", "decimalHalfWidth":
		return digits, true
	case "none", "bullet":
		return "", true
	case "decimalZero":
		return fmt.Sprintf("%02d", n), true
	case "decimalFullWidth", "decimalFullWidth2":
		return numeral.Digits(n, "０１２３４５６７８９"), true
	case "lowerRoman":
		return numeral.Roman(n), true
	case "upperRoman":
		return strings.ToUpper(numeral.Roman(n)), true
	case "chineseCounting", "chineseCountingThousand", "japaneseCounting", "taiwaneseCounting", "taiwaneseCountingThousand":
		return numeral.Han(n), true
	}
	return digits, false
}

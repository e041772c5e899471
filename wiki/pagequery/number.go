package pagequery

import (
	"cmp"
	"math"
	"math/big"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// number is an amount with the currency or unit that stood beside it, or none.
type number struct {
	amount  float64
	literal string // the amount with all its digits, as in -1.5e3
	unit    string
}

// compareTo orders two numbers, each times its scale. It is exact, so long serial numbers differ, and 1.1 km is 1100 m.
func (n number) compareTo(other number, scale, otherScale int64) int {
	a, b := n.amount*float64(scale), other.amount*float64(otherScale)
	const roundingError = 1e-12
	if math.Abs(a-b) > roundingError*math.Abs(a) {
		return cmp.Compare(a, b)
	}
	if n.literal == other.literal && scale == otherScale {
		return 0
	}
	return n.times(scale).Cmp(other.times(otherScale))
}

func (n number) times(scale int64) *big.Rat {
	exact, _ := new(big.Rat).SetString(n.literal) // ParseFloat has accepted it
	return exact.Mul(exact, big.NewRat(scale, 1))
}

// notation is what the values of a column show about the way in which its numbers are written.
type notation struct {
	mark       byte // the decimal one, or 0
	hasFactors bool // such as 3k, so that 2m is two million
	hasLabels  bool // such as 12a, so that 12k is one, too
}

// learn takes in what one value shows.
func (w *notation) learn(text string) {
	if _, err := strconv.Atoi(text); err == nil {
		return
	}
	parts := partsOf(text)
	if parts == nil {
		return
	}
	if w.mark == 0 {
		w.mark = decimalMarkOf(parts[4])
	}
	suffix := parts[6]
	power, _ := powerOf(suffix, false)
	w.hasFactors = w.hasFactors || power != 0
	unit := unitOf(suffix)
	isLetter := parts[2] == "" && len(unit) == 1 && !isSign(unit) && strings.HasSuffix(text, parts[4]+suffix)
	w.hasLabels = w.hasLabels || isLetter && power == 0 && (familyWith(unit, unit) == nil || suffix == "b")
}

// maxNumberText is the length of the longest text that is read as a number, in bytes.
const maxNumberText = 60

const currencies = "EUR|USD|GBP|CHF|CNY|JPY|CAD|AUD|INR|BRL|CZK|DKK|HKD|HUF|KRW|MXN|NOK|NZD|PLN|SEK|SGD|TRY|ZAR"

var (
	// amount captures a sign, a currency, another sign, the digits with their marks, a power of ten, and a unit.
	amount = lazyregexp.New(`^[~≈]? ?([-+−–]?) ?([A-Z]{0,2}\p{Sc}|(?:` + currencies + `) ?)? ?([-−–]?)` +
		`([.,]?\d(?:[.,'’]?\d| \d{3})*)(?:[eE]([-+]?\d\d?))? ?([\pL%°\p{Sc}][\pL%°\p{Sc}/. ]{0,15})?$`)
	// grouped matches the whole part of a number: digits alone, or in groups as in 1,200,000 and 12,00,000.
	grouped = lazyregexp.New(`^\d*$|^\d{1,3}(\D\d{2,3})*\D\d{3}$`)
	// fraction and smallWhole capture a mark that cannot separate thousands.
	fraction   = lazyregexp.New(`([.,])(?:\d\d?|\d{4,})$`)
	smallWhole = lazyregexp.New(`^(?:0?|\d{4,})([.,])`)
)

// partsOf returns what [amount] captures in a text, or nil.
func partsOf(text string) []string {
	if len(text) > maxNumberText {
		return nil
	}
	text = norm.NFKC.String(text)
	if !strings.ContainsAny(text, "0123456789") {
		return nil
	}
	if strings.HasPrefix(text, "(") && strings.HasSuffix(text, ")") { // a loss, as accountants write it
		text = "-" + text[1:len(text)-1]
	}
	return amount.FindStringSubmatch(text)
}

// decimalMarkOf returns the decimal mark that digits show their writer to use, or 0. 1,200 shows none.
func decimalMarkOf(digits string) byte {
	for _, pattern := range []*lazyregexp.Regexp{fraction, smallWhole} {
		if found := pattern.FindStringSubmatch(digits); found != nil {
			return found[1][0]
		}
	}
	switch points, commas := strings.Count(digits, "."), strings.Count(digits, ","); {
	case points == 1 && commas == 1:
		return digits[strings.LastIndexAny(digits, ".,")]
	case points > 1:
		return ','
	case commas > 1:
		return '.'
	}
	return 0
}

// parseNumber reads a number as people type it: 12, -0.5, 1,200.50, 1.200,50 €, 15 % or 3k. The notation of its column
// decides what 1,200 and 1.200 mean. Without a hint, the first is 1200, and so is the second in an amount of money.
func parseNumber(text string, w notation) (n number, ok bool) {
	if whole, err := strconv.Atoi(text); err == nil {
		return number{amount: float64(whole), literal: strconv.Itoa(whole)}, true
	}
	parts := partsOf(text)
	if parts == nil {
		return n, false
	}
	currency, suffix := strings.TrimSpace(parts[2]), strings.TrimSpace(parts[6])
	power := 0
	if !w.hasLabels || len(suffix) > 1 || currency != "" {
		power, suffix = powerOf(suffix, w.hasFactors || currency != "")
	}
	n.unit = unitOf(currency + suffix)
	mark := cmp.Or(decimalMarkOf(parts[4]), w.mark)
	if mark == 0 {
		mark = '.'
		if isCurrency(n.unit) && power == 0 && strings.Contains(parts[4], ".") {
			mark = ','
		}
	}
	whole, decimals, _ := strings.Cut(parts[4], string(mark))
	if !grouped.MatchString(whole) {
		return n, false
	}
	n.literal = "0" + strings.Map(keepDigit, whole) + "." + decimals + "0e" + strconv.Itoa(power+digitsValue(parts[5]))
	if sign := parts[1] + parts[3]; sign != "" && sign != "+" {
		n.literal = "-" + n.literal
	}
	var err error
	n.amount, err = strconv.ParseFloat(n.literal, 64)
	return n, err == nil
}

func keepDigit(r rune) rune {
	if r < '0' || r > '9' {
		return -1
	}
	return r
}

// powerOf splits what follows the digits into a power of ten, as in "3k" and "2 Mio. €", and the rest. Letters that are
// also units count only if a factor is likely.
func powerOf(suffix string, isLikely bool) (power int, unit string) {
	for _, factor := range []struct {
		word  string
		power int
	}{{"万亿", 12}, {"万", 4}, {"亿", 8}} { // no space stands before the unit, as in 3万元
		if rest, found := strings.CutPrefix(suffix, factor.word); found {
			return factor.power, strings.TrimSpace(rest)
		}
	}
	word, rest, _ := strings.Cut(suffix, " ")
	switch word = strings.TrimSuffix(word, "."); {
	case word == "k", word == "K":
		return 3, rest
	case word == "M", word == "Mio", word == "million", word == "m" && isLikely:
		return 6, rest
	case word == "bn", word == "Mrd", word == "billion", (word == "B" || word == "b" || word == "G") && isLikely:
		return 9, rest
	}
	return 0, suffix
}

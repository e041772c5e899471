package mediawiki

import (
	"strings"
)

// oneLine returns TeX that means the same in one line and between dollar signs, and counts the comments that it drops.
// MediaWiki shows % and $ without a backslash, so a percent sign after a digit or in the last line begins no comment.
func oneLine(tex string) (_ string, comments int) {
	lastLine := strings.LastIndexByte(tex, '\n')
	var b strings.Builder
	braces := 0
	for i := 0; i < len(tex); i++ {
		afterDigit := i > 0 && '0' <= tex[i-1] && tex[i-1] <= '9'
		switch sign := tex[i]; {
		case sign == '\\' && i+1 < len(tex):
			b.WriteByte(sign)
			i++
		case sign == '%' && i < lastLine && !afterDigit:
			i += strings.IndexByte(tex[i:], '\n')
			comments++
		case sign == '%', sign == '$' && braces == 0:
			b.WriteByte('\\')
		case sign == '{':
			braces++
		case sign == '}':
			braces--
		}
		b.WriteByte(tex[i])
	}
	return b.String(), comments
}

func (c *conversion) formula(tex string, display bool) string {
	tex, comments := oneLine(tex)
	if comments > 0 {
		c.d.Changes[lostComments] += comments
	}
	return c.d.Math(tex, display)
}

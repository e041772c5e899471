package similar

import (
	"strings"
	"testing"
)

func TestScoreInAllScripts(t *testing.T) {
	for _, c := range []struct{ text, old, changed, unrelated string }{
		{"The office closes in May next year", "May", "June", "Lunch is served in the hall"},
		{"公司计划在明年九月关闭武汉办事处，并且裁减九十名员工。", "九月", "十月", "公司的食堂在九点开门，员工可以在那里吃早饭和午饭。"},
		{"于2027年支付，此事务必保密。", "2027", "2028", "于2027年春天在北京举行运动会。"},
		{"来年のくがつにおおさかのオフィスをとじることになりました。", "くがつ", "ごがつ", "しょくどうはまいにちくじにあくことになっています。"},
		{"บริษัทจะปิดสำนักงานในเดือนกันยายนปีหน้าและลดพนักงาน", "กันยายน", "ตุลาคม", "โรงอาหารเปิดเวลาเก้าโมงเช้าทุกวันสำหรับพนักงาน"},
	} {
		if score := Score(c.text, c.text); score != 1 {
			t.Errorf("%s scores %.2f with itself", c.text, score)
		}
		if score := Score(c.text, strings.Replace(c.text, c.old, c.changed, 1)); score < Threshold || score == 1 {
			t.Errorf("%s scores %.2f with a small edit", c.text, score)
		}
		if score := Score(c.text, c.unrelated); score >= Threshold {
			t.Errorf("%s scores %.2f with another text", c.text, score)
		}
	}
}

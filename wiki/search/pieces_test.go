package search

import (
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"
)

func spacelessPages() map[string]string {
	return map[string]string{
		"Lunch":   "食堂的午饭从十二点开始。",
		"Backup":  "备份数据库之前，请先停止服务。" + strings.Repeat("备份好数据库了。", 5),
		"Exact":   strings.Repeat("别的话。", 200) + "每周做数据库备份。",
		"Data":    "数据很多，函数也多。",
		"Docker":  "部署时使用 Docker 容器。",
		"Plus":    "用C++语言写。",
		"C":       "C语言很老。",
		"Ja":      "バックアップはデータベースを止めてから行う。",
		"Library": "시립도서관은 월요일에 쉽니다.",
		"Mac":     norm.NFD.String("자전거를 수리합니다."),
		"Thai":    "ควรสำรองข้อมูลก่อนอัปเกรดฐานข้อมูล",
		"Market":  "ตลาดเปิดทุกวัน",
	}
}

func TestQueriesWithoutSpaces(t *testing.T) {
	x := indexOf(t, spacelessPages())
	for _, c := range []struct{ query, want string }{
		{"数据库", "Backup Exact"},        // one word: pages with a half of it are left out
		{"数据库备份", "Exact Backup Data"}, // the phrase comes first, though Backup has more of its pieces
		{"如何备份数据库", "Backup Exact Data"},
		{"数据库 备份", "Backup Exact"},
		{"服务，备份", "Backup"},
		{"午饭？", "Lunch"},
		{`"数据库备份"`, "Exact"},
		{"数据 -数据库", "Data"},
		{"据数", ""},
		{"如何用docker部署", "Docker"},
		{"C++语言", "Plus C"},
		{"データベースをバックアップするには", "Ja"},
		{"도서관", "Library"},
		{"도서관에서", "Library"},
		{"자전거수리", "Mac"},
		{"วิธีสำรองฐานข้อมูล", "Thai"},
		{"ตลาด", "Market"},
	} {
		results, _, err := resultsOf(x.Search(t.Context(), Query{Text: c.query, Limit: 10}))
		var got []string
		for _, r := range results {
			got = append(got, string(r.Name))
		}
		if err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%s: %q, %v; want %s", c.query, got, err, c.want)
		}
	}
}

func TestSnippetsWithoutSpaces(t *testing.T) {
	x := indexOf(t, spacelessPages())
	for query, want := range map[string]string{
		"数据 -数据库":  "<mark>数据</mark>很多，函数也多。",
		"数据库备份":    "… 别的话。别的话。别的话。别的话。别的话。每周做<mark>数据库备份</mark>。",
		"도서관":      "시립<mark>도서관</mark>은 월요일에 쉽니다.",
		"docker部署": "<mark>部署</mark>时使用 <mark>Docker</mark> 容器。",
	} {
		results, _, err := resultsOf(x.Search(t.Context(), Query{Text: query, Limit: 1}))
		if err != nil || len(results) != 1 || results[0].Snippet != want {
			t.Errorf("%s: %v, %v; want %s", query, results, err, want)
		}
	}
}

package markdown_test

import "testing"

func TestUnclosedElements(t *testing.T) {
	checkRender(t, []struct{ name, source, want string }{
		{"ends with its paragraph", "a <b class=x>b\n\nc", "<p>a <b>b</b></p>\n<p>c</p>"},
		{"ends with the page", "<details class=x>\n\na", "<details>\n<p>a</p>\n</details>"},
		{"an end without a begin", "a</div></article>\n\n</div>\n\nb", "<p>a</p>\n\n<p>b</p>"},
		{"crossed", "<b><i>a</b></i>", "<p><b><i>a</i></b></p>"},
		{"list without end tags", "<ul><li>a<li><u class=x>b</ul>", "<ul><li>a</li><li><u>b</u></li></ul>"},
		{"matching tags", "<b>a<br>b</b>", "<p><b>a<br>b</b></p>"},
	})
}

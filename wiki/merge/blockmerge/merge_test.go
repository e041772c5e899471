package blockmerge_test

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/merge/blockmerge"
)

// lines lets a slash stand for a line break.
func lines(text string) string { return strings.ReplaceAll(text, "/", "\n") }

func mergeOf(t testing.TB, base, a, b string) blockmerge.Result {
	t.Helper()
	r, err := blockmerge.Merge(t.Context(), base, a, b)
	check(t, err)
	return r
}

// choicesOf writes each conflict as {a~b}.
func choicesOf(r blockmerge.Result) (text string) {
	for _, s := range r.Choices.Sections {
		text += s.Text
		if s.Conflict {
			text += "{" + s.A + "~" + s.B + "}"
		}
	}
	return strings.ReplaceAll(text, "\n", "/")
}

type example struct{ name, base, a, b, want string }

const head = "| Who | Day | Fee |/|-|-|-|/"

var cleanMerges = []example{
	{"a row and the next", head + "| Ann | Monday | open |/", head + "| Ann | Tuesday | open |/| Bob | Friday | open |/",
		head + "| Ann | Monday | paid |/", head + "| Ann | Tuesday | paid |/| Bob | Friday | open |/"},
	{"a like row", head + "| Ann | Monday | open |/", head + "| Bob | Monday | open |/| Ann | Tuesday | open |/",
		head + "| Ann | Monday | paid |/", head + "| Bob | Monday | open |/| Ann | Tuesday | paid |/"},
	{"a role goes to a new host", "|node-b|web shop|Debian|up|/", "|node-b|spare|Debian|up|/|node-c|web shop|Debian|up|/", "|node-b|web shop|Debian|down|/",
		"|node-b|spare|Debian|down|/|node-c|web shop|Debian|up|/"},
	{"swapped shifts", "|星期一|张伟|无|/|星期二|王小明|无|/", "|星期一|王小明|无|/|星期二|张伟|无|/", "|星期一|张伟|无|/|星期二|王小明|停电|/",
		"|星期一|王小明|无|/|星期二|张伟|停电|/"},
	{"swapped rooms", "|a|b|c|/|-|-|-|/|101|Ada Berg Cole|-|/|205|Ben Diaz Fox|-|/", "|a  |b|c|/|---|-|-|/|101|Ben Diaz Fox|-|/|205|Ada Berg Cole|-|/",
		"|a|b|c|/|-|-|-|/|101|Ada Berg Cole|wet|/|205|Ben Diaz Fox|-|/", "|a  |b|c|/|---|-|-|/|101|Ben Diaz Fox|wet|/|205|Ada Berg Cole|-|/"},
	{"swapped wide rows", "|Mon|Ada|north|311|-|/|Tue|Ben|south|422|-|/", "|Mon|Ben|south|422|-|/|Tue|Ada|north|311|-|/",
		"|Mon|Ada|north|311|late|/|Tue|Ben|south|422|-|/", "|Mon|Ben|south|422|late|/|Tue|Ada|north|311|-|/"},
	{"swapped items", "- Team A: Ada Berg, at 9/- Team B: Ben Cole, at 9/", "- Team A: Ben Cole, at 9/- Team B: Ada Berg, at 9/",
		"- Team A: Ada Berg, at 9/- Team B: Ben Cole, at 11/", "- Team A: Ben Cole, at 9/- Team B: Ada Berg, at 11/"},
	{"a moved item, and a new one with its key", "# A/- Ben: send it, by 9/# B/", "# A/- Ben: call the baker now/# B/- Ben: send it, by 9/",
		"# A/- Ben: send it, by 11/# B/", "# A/- Ben: call the baker now/# B/- Ben: send it, by 11/"},
	{"two names", "Present: Ada, Ben./", "Present: Ada, Ben, Cleo./", "Present: Ada, Ben, Dev./", "Present: Ada, Ben, Cleo, Dev./"},
	{"two names in the middle", "Ada, Cleo/", "Ada, Ben, Cem, Cleo/", "Ada, Bo, Cleo/", "Ada, Ben, Cem, Bo, Cleo/"},
	{"two Chinese names", "参会：张伟、王芳/", "参会：张伟、王芳、赵磊/", "参会：张伟、王芳、陈静/", "参会：张伟、王芳、赵磊、陈静/"},
	{"two names in a cell", "| Mon | Ada     |/", "| Mon | Ada, Bo |/", "| Mon | Ada, Cleo |/", "| Mon | Ada, Bo, Cleo |/"},
	{"two things", "Bring tea, milk/", "Bring tea, milk, eggs/", "Bring tea, milk, rice/", "Bring tea, milk, eggs, rice/"},
	{"two tags", "---/tags: [a]/---/", "---/tags: [a, b]/---/", "---/tags: [a, c]/---/", "---/tags: [a, b, c]/---/"},
	{"two removed steps", "1. a/2. b/3. c/4. d/5. e/", "1. b/2. c/3. d/4. e/", "1. a/2. b/3. c/4. e/", "1. b/2. c/3. e/"},
	{"two new steps", "1. a/2. b/   1. x/3. c/", "1. n/2. a/3. b/   1. x/4. c/", "1. a/2. m/3. b/   1. x/4. c/", "1. n/2. a/3. m/4. b/   1. x/5. c/"},
	{"a free number", "1. a/5. b c d/", "1. a/7. b c d/", "1. a/5. b c e/", "1. a/7. b c e/"},
	{"a respelled name", "| Ann | 10 |/", "| Anna | 10 |/", "| Ann | 12 |/", "| Anna | 12 |/"},
	{"a new row with the old figure", "| a | 35 |/| b | 90 |/", "| a | 35 |/| n | 62 |/| b | 90 |/", "| x | 35 |/| y | 97 |/| a | 36 |/| b | 91 |/",
		"| x | 35 |/| y | 97 |/| a | 36 |/| n | 62 |/| b | 91 |/"},
	{"numbered rows", "| 1 | Ann | x | open |/", "| 1 | Bob | x | open |/| 2 | Ann | x | open |/", "| 1 | Ann | x | paid |/",
		"| 1 | Bob | x | open |/| 2 | Ann | x | paid |/"},
	{"equal cells", "| Ann | no | yes | no | no |/", "| Ann | yes | no | no | no |/", "| Ann | no | yes | no | maybe |/", "| Ann | yes | no | no | maybe |/"},
	{"a new column", "|a|b|/|-|-|/|Ann|0|/", "|a|n|b|/|-|-|-|/|Ann|0|0|/", "|a|b|/|-|-|/|Ann|5|/", "|a|n|b|/|-|-|-|/|Ann|0|5|/"},
	{"a new column without a name", "|a|b|/|-|-|/|Ann||/", "|a||b|/|-|-|-|/|Ann|||/", "|a|b|/|-|-|/|Ann|5|/", "|a||b|/|-|-|-|/|Ann||5|/"},
	{"moved columns", "|a|b|c|/|-|-|-|/|Ann|0|0|/", "|a|c|b|/|-|-|-|/|Ann|0|0|/", "|a|b|c|/|-|-|-|/|Ann|5|0|/", "|a|c|b|/|-|-|-|/|Ann|0|5|/"},
	{"padded cells", "|Ann|1|/", "| Ann | 1 |/", "|Ann|2|/", "| Ann |2|/"},
	{"words of one cell", "| Ann | teh red barn dor |/", "| Ann | the red barn dor |/", "| Ann | teh red barn door |/", "| Ann | the red barn door |/"},
	{"corrected and ticked", "- [ ] Call the plumer/", "- [ ] Call the plumber/", "- [x] Call the plumer/", "- [x] Call the plumber/"},
	{"bold headings", "**A**//a/", "**A**//a//**B**//b/", "**A**//a//more/", "**A**//a//more//**B**//b/"},
	{"added to a moved list", "Yes//- a//x//y//z/", "x//y//z//Yes//- a/", "Yes//- a/- n//x//y//z/", "x//y//z//Yes//- a/- n/"},
	{"a like task", "- [ ] Call the plumber/", "- [ ] Call the bank/- [x] Call the plumber/", "- [x] Call the plumber/",
		"- [ ] Call the bank/- [x] Call the plumber/"},
	{"a paragraph and a section", "## A//a/", "## A//a//## B//b/", "## A//a//more/", "## A//a//more//## B//b/"},
	{"both add both", "# A//a/", "# A//a//x//# X/", "# A//a//y//# Y/", "# A//a//x//y//# X//# Y/"},
	{"underlined headings", "Adults/===//a/", "Adults/===//a//Children/===//b/", "Adults/===//a//more/", "Adults/===//a//more//Children/===//b/"},
	{"sections with rules", "# A/", "# A//---//# B/", "# A//---//# C/", "# A//---//# B//# C/"},
	{"an item and a subitem", "- a/", "- a/- b/", "- a/  - z/", "- a/  - z/- b/"},
	{"sorted and removed", "- Zoe/- Ann/- Bob/", "- Ann/- Bob/", "- Ann/- Bob/- Zoe/", "- Ann/- Bob/"},
	{"sorted and changed", "- Zoe 1/- Ann 2/- Bob 3/", "- Zoe 4/- Ann 2/- Bob 3/", "- Ann 2/- Bob 3/- Zoe 1/", "- Ann 2/- Bob 3/- Zoe 4/"},
	{"moved and ticked", "# A/- [ ] x/# B/", "# A/# B/- [ ] x/", "# A/- [x] x/# B/", "# A/# B/- [x] x/"},
	{"moved alike", "# A/- x/# B/- y/", "# A/# B/- x/- y/", "# A/# B/- y/- x/", "# A/# B/- x/- y/"},
	{"added to a moved section", "# A//- a//# B//- b//# C//c/", "# B//- b//# C//c//# A//- a/", "# A//- a/- z//# B//- b//# C//c/",
		"# B//- b//# C//c//# A//- a/- z/"},
	{"added to a moved item", "# A/- x/# B/", "# A/# B/- x/", "# A/- x/  - y/# B/", "# A/# B/- x/  - y/"},
	{"added beside a moved item", "# A/- x/- z/# B/", "# A/- x/# B/- z/", "# A/- x/- z/- y/# B/", "# A/- x/- y/# B/- z/"},
	{"like paragraphs", "# A//fee open/Ann//# B//fee open/Bob/", "# A//# B//fee open/Ann//fee open/Bob/", "# A//fee paid/Ann//# B//fee open/Bob/",
		"# A//# B//fee paid/Ann//fee open/Bob/"},
	{"a label and a first item", "t//- a/", "t//Bring://- a/", "t//- z/- a/", "t//Bring://- z/- a/"},
	{"a paragraph and a first item", "Pack://- a/", "Pack://t//- a/", "Pack://- z/- a/", "Pack://t//- z/- a/"},
	{"both demote a heading", "# A/a/# B/b/", "## A/a/# B/b/", "# A/a/## B/b/", "## A/a/## B/b/"},
	{"the title is removed", "# T/- a/", "- a/", "# T/- a/- b/", "- a/- b/"},
	{"added to a moved paragraph", "p/q//r//s//t/", "r//s//t//p/q/", "p/q/more//r//s//t/", "r//s//t//p/q/more/"},
	{"added below a renamed heading", "# Old/- a/", "# New/- a/", "# Old/- a/- b/", "# New/- a/- b/"},
	{"only the heading is removed", "# A/a/# B/b/", "# A/a/b/", "# A/a/# B/b/c/", "# A/a/b/c/"},
	{"equal checklists", "# A/- [ ] x/# B/- [ ] x/", "# B/- [ ] x/", "# A/- [ ] x/# B/- [x] x/", "# B/- [x] x/"},
	{"each removes one of two copies", "- x/- a/- b/- x/", "- a/- b/- x/", "- x/- a/- b/", "- x/- a/- b/"},
	{"in a quotation", "> Ann Monday is open/", "> Ann Tuesday is open/> Bob Friday is open/", "> Ann Monday is paid/",
		"> Ann Tuesday is paid/> Bob Friday is open/"},
	{"in code", "```/web 80 tcp off/```/", "```/web 443 tcp off/db 5432 tcp off/```/", "```sh/web 80 tcp on/```/",
		"```sh/web 443 tcp on/db 5432 tcp off/```/"},
	{"sections of code", "```/[a]/x=1/```/", "```/[a]/x=1/[b]/y=2/```/", "```/[a]/x=1/z=3/```/", "```/[a]/x=1/z=3/[b]/y=2/```/"},
	{"two objects", "```/[/]/```/", "```/[/{/ a/},/]/```/", "```/[/{/ b/},/]/```/", "```/[/{/ a/},/{/ b/},/]/```/"},
	{"two fences", "x/", "x//```/b/```/", "x//```/a/```/", "x//```/a/```//```/b/```/"},
	{"new front matter", "t/", "---/a: 1/c: 3/---/t/", "---/b: 2/c: 3/---/t/", "---/a: 1/c: 3/b: 2/---/t/"},
	{"front matter and a title", "t/", "---/a: 1/---/t/", "# T//t/", "---/a: 1/---/# T//t/"},
	{"a list in front matter", "---/tags:/- x/---/", "---/tags:/- x/- y/---/", "---/tags:/- x/by:/- Ann/---/", "---/tags:/- x/- y/by:/- Ann/---/"},
	{"wrapped and corrected", "one two tree four five six/", "one two tree/four five six/", "one two three four five six/", "one two three/four five six/"},
	{"joined and corrected", "one two/three for five/", "one two three for five/", "one two/three four five/", "one two three four five/"},
	{"wrapped, with a section", "# A//a b c d/", "# A//a b/c d//# B/", "# A//a b c e//more/", "# A//a b/c e//more//# B/"},
	{"sentences", "One./", "One. Two./", "One. Three./", "One. Three. Two./"},
	{"Chinese", "- 张伟，周一，未付/", "- 张伟，周二，未付/- 王芳，周五，未付/", "- 张伟，周一，已付/", "- 张伟，周二，已付/- 王芳，周五，未付/"},
	{"no last line break", "a", "a/b", "a/c", "a/b/c"},
	{"an empty page", "", "b/", "a/", "a/b/"},
}

var conflicts = []example{
	{"the same word", "a b c/d/", "a x c/d/e/", "a y c/d/", "{a x c/~a y c/}d/e/"},
	{"the same cell of a sorted table", "|web|80|/|app|90|/|db|54|/", "|app|90|/|db|54|/|web|81|/", "|web|443|/|app|90|/|db|54|/",
		"|app|90|/|db|54|/{|web|81|/~|web|443|/}"},
	{"the same cell", "|Ann|1|a|/", "|Ann|2|b|/", "|Ann|3|a|/", "{|Ann|2|b|/~|Ann|3|a|/}"},
	{"a removed row, and a new one with its key", "|oil|the old radio set|open|/|dig|well|open|/", "|dig|well|open|/|oil|all four garden gates|open|/",
		"|oil|the old radio set|done|/|dig|well|open|/", "{~|oil|the old radio set|done|/}|dig|well|open|/|oil|all four garden gates|open|/"},
	{"one Chinese name", "|周二|王小明|/", "|周二|李小明|/", "|周二|王小红|/", "{|周二|李小明|/~|周二|王小红|/}"},
	{"one name of an item", "- 周二：王小明/", "- 周二：李小明/", "- 周二：王小红/", "{- 周二：李小明/~- 周二：王小红/}"},
	{"one long name", "|a|Jan van der Berg|/", "|a|Eva van der Berg|/", "|a|Jan van der Wal|/", "{|a|Eva van der Berg|/~|a|Jan van der Wal|/}"},
	{"one date", "|a|May 5, 2027|/", "|a|June 5, 2027|/", "|a|May 5, 2028|/", "{|a|June 5, 2027|/~|a|May 5, 2028|/}"},
	{"two verdicts", "Plan: read/", "Plan: read, approved/", "Plan: read, rejected/", "{Plan: read, approved/~Plan: read, rejected/}"},
	{"two Chinese clauses", "翻炒均匀/", "翻炒均匀，焖三分钟/", "翻炒均匀，焖五分钟/", "{翻炒均匀，焖三分钟/~翻炒均匀，焖五分钟/}"},
	{"one surname", "Lee, Jo/", "Lee, Jo, Fox, Al/", "Lee, Jo, Fox, Bo/", "{Lee, Jo, Fox, Al/~Lee, Jo, Fox, Bo/}"},
	{"two days", "12. Juni Rat/", "14. Juni Rat/", "19. Juni Rat/", "{14. Juni Rat/~19. Juni Rat/}"},
	{"two years", "on May 5/", "on May 5, 2027/", "on May 5, 2028/", "{on May 5, 2027/~on May 5, 2028/}"},
	{"two arguments", "```/f(a, b)/```/", "```/f(a, b, c)/```/", "```/f(a, b, d)/```/", "```/{f(a, b, c)/~f(a, b, d)/}```/"},
	{"a cell of a removed column", "| a | b | c |/|-|-|-|/| Ann | 0 | 0 |/", "| a | c |/|-|-|/| Ann | 0 |/", "| a | b | c |/|-|-|-|/| Ann | 5 | 0 |/",
		"{| a | c |/|-|-|/| Ann | 0 |/~| a | b | c |/|-|-|-|/| Ann | 5 | 0 |/}"},
	{"added within a moved list", "# A/- x/- z/# B/p/q/", "# A/# B/p/q/- x/- z/", "# A/- x/- y/- z/# B/p/q/",
		"# A/{# B/p/q/- x/- z/~- x/- y/- z/# B/p/q/}"},
	{"moved and reordered", "# A/- x/- z/# B/p/q/", "# A/# B/p/q/- x/- z/", "# A/- z/- x/# B/p/q/", "# A/{# B/p/q/- x/- z/~- z/- x/# B/p/q/}"},
	{"added within a removed paragraph", "Ann//Bob/Friday/train/", "Ann/", "Ann//Bob/Friday/paid/train/", "Ann/{~/Bob/Friday/paid/train/}"},
	{"a replaced column", "|a|b|c|/|-|-|-|/|Ann|1|no|/", "|a|d|b|/|-|-|-|/|Ann|no|1|/", "|a|b|c|/|-|-|-|/|Ann|1|yes|/",
		"{|a|d|b|/~|a|b|c|/}|-|-|-|/{|Ann|no|1|/~|Ann|1|yes|/}"},
	{"removed and ticked", "- [ ] A/- [ ] B/", "- [ ] B/", "- [x] A/- [ ] B/", "{~- [x] A/}- [ ] B/"},
	{"replaced and ticked", "- [ ] buy milk/", "- [ ] call Bob/", "- [x] buy milk/", "{- [ ] call Bob/~- [x] buy milk/}"},
	{"replaced by both", "x/red/", "x/green/", "x/blue/", "x/{green/~blue/}"},
	{"removed and moved", "# A/- x/# B/", "# A/# B/", "# A/# B/- x/", "# A/# B/{~- x/}"},
	{"moved to two sections", "# A/- x/# B/# C/", "# A/# B/- x/# C/", "# A/# B/# C/- x/", "# A/# B/{- x/# C/~# C/- x/}"},
	{"moved to two lists", "A:/- x/B:/C:/", "A:/B:/- x/C:/", "A:/B:/C:/- x/", "A:/B:/{- x/C:/~C:/- x/}"},
	{"added to a removed section", "# Yes/- a/# No/- b/", "# Yes/- a/", "# Yes/- a/# No/- b/- c/", "# Yes/- a/{~# No/- b/- c/}"},
	{"added to a removed item", "- a/- b/", "- a/", "- a/- b/  - c/", "- a/{~- b/  - c/}"},
	{"added to a removed table", "t//|a|/|-|/|1|/", "t/", "t//|a|/|-|/|1|/|2|/", "t/{~/|a|/|-|/|1|/|2|/}"},
	{"a like task elsewhere", "- [ ] Call the plumber/- a/- b/", "- a/- b/- [ ] Call the bank/", "- [x] Call the plumber/- a/- b/",
		"{~- [x] Call the plumber/}- a/- b/{- [ ] Call the bank/~}"},
	{"in code", "```/a = 1/b = 2/```/", "```/a = 3/b = 2/```/", "```/a = 4/b = 5/```/", "```/{a = 3/~a = 4/}b = 5/```/"},
}

var doubts = []example{
	{"another row", "| Ann | Monday | open |/", "| Bob | Monday | open |/", "| Ann | Monday | paid |/",
		"{| Bob | Monday | open |/~| Ann | Monday | paid |/}"},
	{"added below a removed label", "Yes:/- a/No:/- b/", "Yes:/- a/", "Yes:/- a/No:/- b/- c/", "Yes:/- a/{~No:/- b/- c/}"},
	{"a moved sentence is removed", "Go. Take the red bus./x/Stay./", "Go./x/Stay. Take the red bus./", "Go./x/Stay./",
		"Go./x/{Stay. Take the red bus./~Stay./}"},
	{"overlapping cuts", "Bring tea or coffee today/", "Bring tea today/", "Bring coffee today/", "{Bring tea today/~Bring coffee today/}"},
	{"another line of one pattern", "Ann paints red doors, and it is open/x/", "Bob mends old nets, and it is open/x/", "Ann paints red doors, and it is done/x/",
		"{Bob mends old nets, and it is open/~Ann paints red doors, and it is done/}x/"},
	{"another host", "| node-b | shop | up |/", "| node-c | shop | up |/", "| node-b | shop | down |/", "{| node-c | shop | up |/~| node-b | shop | down |/}"},
	{"another row with the same key", "| oil | radio | station | Jan | open |/", "| oil | shelf | market | Eli | open |/", "| oil | radio | station | Jan | done |/",
		"{| oil | shelf | market | Eli | open |/~| oil | radio | station | Jan | done |/}"},
	{"another item", "- Ann: Monday, open/", "- Bob: Monday, open/", "- Ann: Monday, paid/", "{- Bob: Monday, open/~- Ann: Monday, paid/}"},
	{"another task", "- [ ] Call the plumber/", "- [ ] Call the bank/", "- [x] Call the plumber/", "{- [ ] Call the bank/~- [x] Call the plumber/}"},
	{"figures that look moved", "# T/3 sacks/# V/4 sacks/", "# T/4 sacks/# V/5 sacks/", "# T/3 sacks/# V/4 sacks of rice/",
		"# T/{4 sacks/~3 sacks/}# V/{5 sacks/~4 sacks of rice/}"},
	{"added to a removed list", "Yes//- a//No//- b/", "Yes//- a/", "Yes//- a//No//- b/- c/", "Yes//- a/{~/No//- b/- c/}"},
	{"a new heading above a new item", "# A/- x/", "# A/- x/- n/", "# A/# Done/- x/", "# A/{~# Done/}- x/{- n/~}"},
	{"an open fence", "s/", "s/```/x/", "s/y/", "s/{```/x/~y/}"},
}

// unnoticed are the wrong merges that docs/internals/merge.md admits. If one gets better, so must that list.
var unnoticed = []example{
	{"a replaced line", "Ann comes Monday/", "Bob comes Monday/", "Ann comes Friday/", "Bob comes Friday/"},
	{"a replaced heading", "# Allowed/- tents/", "# Forbidden/- tents/", "# Allowed/- tents/- fire/", "# Forbidden/- tents/- fire/"},
	{"a copied line", "Ann/fee is open/", "Ann/the fee is open/Bob/fee is open/", "Ann/fee is paid/", "Ann/the fee is open/Bob/fee is paid/"},
	{"headings of plain text", "Adults/", "Adults//Children/", "Adults//Four a day/", "Adults//Children//Four a day/"},
	{"two places in one list", "- a/- b/- c/- d/- e/", "- c/- a/- b/- d/- e/", "- a/- b/- d/- e/- c/", "- a/- b/- d/- e/- c/"},
	{"a count", "3 guests/- Ann/", "4 guests/- Ann/- Bob/", "4 guests/- Ann/- Cem/", "4 guests/- Ann/- Bob/- Cem/"},
}

func runExamples(t *testing.T, all []example, isClean, hasDoubts bool) {
	for _, e := range all {
		t.Run(e.name, func(t *testing.T) {
			r := checkProperties(t, lines(e.base), lines(e.a), lines(e.b))
			if got := choicesOf(r); got != e.want || r.Clean() != isClean || len(r.Doubts) > 0 != hasDoubts {
				t.Errorf("got %q, want %q; clean: %v, doubts: %v", got, e.want, r.Clean(), r.Doubts)
			}
		})
	}
}

func TestCleanMerges(t *testing.T) { runExamples(t, cleanMerges, true, false) }

func TestConflicts(t *testing.T) { runExamples(t, conflicts, false, false) }

func TestDoubts(t *testing.T) { runExamples(t, doubts, true, true) }

func TestKnownLimits(t *testing.T) { runExamples(t, unnoticed, true, false) }

// TestKeysThatOnlyCount: a new first row pushes the others to the next keys, while the other side marks the old first one.
func TestKeysThatOnlyCount(t *testing.T) {
	for _, series := range []string{"Step 1,Step 2", "1.1,1.2", "A,B", "TC-01,TC-02", "第一步,第二步", "09:00,09:30", "Week 14,Week 15,Week 16"} {
		keys := strings.Split(series, ",")
		table := func(rows ...string) (text string) {
			for i, row := range rows[:len(rows)+len(keys)-3] {
				text += "| " + keys[i] + " | " + row + " |\n"
			}
			return text
		}
		const approve, save, stop = "Get approval | open", "Back up the data | open", "Stop all workers | open"
		r := mergeOf(t, table(save, stop), table(approve, save, stop), table("Back up the data | done", stop))
		if r.Choices.Clean() && !strings.Contains(r.Text(), "the data | done") {
			t.Errorf("%s: got %q, want the mark in its row, or a question", series, r.Text())
		}
	}
}

import "./messages.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { copyCells, tableFromTabs } from "../edit/cells.js";
import { settleComposition } from "../edit/guard.js";
import { copySelection, insertBlock, insertFormula, insertMarkdown } from "../edit/insert.js";
import { setLink } from "../edit/link.js";
import { eraseMention } from "../edit/mention.js";
import { selectAll } from "../edit/motion.js";
import { editCaption, setPicture } from "../edit/picture.js";
import { moveBlocks } from "../edit/reorder.js";
import { findWords, replaceMatches, shownText } from "../edit/search.js";
import { makeToggle, reshaping, setCallout, setHeading, setLanguage, toggleCode, toggleList, toggleQuote } from "../edit/structure.js";
import * as table from "../edit/table.js";
import { replaceText } from "../edit/text.js";
import { cutTitle, retitle, titleOf } from "../markdown/title.js";
import { Writer } from "./writer.mjs";

const [back, del, enter, tab, untab, bold, right] = ["@Backspace", "@Delete", "@Enter", "@Tab", "@Shift-Tab", "@Mod-b", "@ArrowRight"];
const paste = (markdown) => (state) => insertMarkdown(state, state.selection.main, markdown);
const list = (kind) => reshaping(toggleList(kind));
const compose = (text) => (state) => ({ ...state.replaceSelection(text), userEvent: "input.type.compose" });
const mentions = { find: (text) => Array.from(text.matchAll(/@li\b/g), ({ index }) => ({ from: index, to: index + 3, name: "@李华" })) };
const replace = (words, by) => (state) => replaceMatches(state, findWords(shownText(state, mentions), words, false), by).spec;
const [up, down] = ["@Alt-ArrowUp", "@Alt-ArrowDown"];
const grid = "| a | b |\n|---|--:|\n| c¦ | d |\n| e | f |\n";

// Each case has a text, what the writer does, and the text afterwards.
const cases = {
  deleting: [
    ["a @li¦ b", [eraseMention(mentions, false)], "a  b"],
    ["a ¦@li b", [eraseMention(mentions, true)], "a  b"],
    ["`@li¦ b`", [eraseMention(mentions, false)], "`@li b`"],
    ["a **b**¦ c", [back], "a  c"],
    ["a **bc**¦ d", [back], "a **b** d"],
    ["a **¦bc** d", [back], "a**bc** d"],
    ["a ¦**bc** d", [del], "a **c** d"],
    ["o‹ne **tw›o** x", [back], "o**o** x"],
    ["**o‹ne** and *tw›o*", [back], "**o***o*"],
    ["**one ‹two›** x", [back], "**one**  x"],
    ["[a‹b](/x) c›d", [back], "[a](/x)d"],
    ["x [[ADR]]¦", [back], "x "],
    ["a **bc**¦", ["@Word-Backspace"], "a "],
    ["a **b**¦", [back, "@Mod-z"], "a **b**"],
    ["a¦\nb", [del], "ab"],
    ["`ab¦` c", [back, "x"], "`ax` c"],
    ["a 👍🏽¦", [back], "a "],
    ["x¦- a", [back], "\\- a"],
    ["a\nb¦\nc", [back], "a\nc"],
    ["‹a› b", [back], "b"],
  ],
  addresses: [
    ["¦[[P]]", ["https://example.com/a_b "], "https://example.com/a_b [[P]]"],
    ["¦", ["the _config.yml file: https://example.com/a_b"], "the \\_config.yml file: https://example.com/a_b"],
    ["¦", ["Set _id, see https://example.com/user_list"], "Set \\_id, see https://example.com/user_list"],
    ["¦", ["~5 min https://example.com/#:~:text=a"], "\\~5 min https://example.com/#:~:text=a"],
    ["**a *b¦*** c", [" https://x.org/?c=*d"], "<strong>a <em>b https://x.org/?c=*d</em></strong> c"],
    ["https://example.com/a ¦[[P]]", [back], "<https://example.com/a>[[P]]"],
    ["https://example.com/a ¦\\_b", [back], "https://example.com/a_b"],
  ],
  nesting: [
    ["1. a¦\n2. b", [enter, reshaping(setHeading(2)), "x"], "1. a\n\n   ## x\n2. b"],
    ["1. a¦\n2. b", [enter, insertBlock("***"), "x"], "1. a\n\n   ***\n\n   x\n\n2. b"],
    ["a¦\n\nb", [enter, insertBlock("***"), "x"], "a\n\n***\n\nx\n\nb"],
    ["1. a¦\n2. b", [enter, toggleCode, "x"], "1. a\n\n   ```\n   x\n   ```\n2. b"],
    ["1. a¦", [enter, back, "x", enter, "b"], "1. a\n\n   x\n2. b"],
    ["1. a¦", [enter, back, back, "x"], "1. ax"],
    ["1. a\n\nx¦\n\n2. b", [tab], "1. a\n\n   x\n2. b"],
    ["1. a\n\n   x¦", [untab], "1. a\n\nx"],
    ["- a\n\n```\n¦x\n```", [tab], "- a\n\n  ```\n  x\n  ```"],
    ["- a\n\n> x\n>\n> y¦", [tab], "- a\n\n  > x\n  >\n  > y"],
    ["- a\n\n‹|x|\n|-|›", [tab], "- a\n\n  |x|\n  |-|"],
    ["1. a¦", [enter, reshaping(setCallout("tip")), "x"], "1. a\n\n   > [!tip]\n   > x"],
    ["1. a¦", [enter, back, "- x"], "1. a\n   - x"],
    ["1. a\n2. b\n\nx¦", [enter, "3. c"], "1. a\n2. b\n\nx\n\n3. c"],
  ],
  reordering: [
    ["a\n\n__b__¦\n", [up, "x"], "__bx__\n\na\n"],
    ["1. a\n2. b¦\n    * c\n3. d", [up], "1. b\n    * c\n2. a\n3. d"],
    ["9. a¦\n   b\n10. c", [down, "x"], "9. c\n10. ax\n    b"],
    ["- a\n  - b\n  - c¦\n- d", [up, up], "- a\n  - c\n  - b\n- d"],
    ["x¦\n\n- a\n- b", [down, down], "- a\n- b\n\nx"],
    ["‹a\n\nb›\n\nc\n\nd", [moveBlocks(2)], "c\n\nd\n\na\n\nb"],
    ["a\n\n|h¦|\n|-|", [up], "|h|\n|-|\n\na"],
    ["---\na: b\n---\n\nc¦", [up], "---\na: b\n---\n\nc"],
    ["a¦\n\n```\nopen\n", [down], "a\n\n```\nopen\n"],
  ],
  pictures: [
    ["‹![[a.png]]›", [editCaption, "Our shop"], "![[a.png]]<br>*Our shop*"],
    ["‹![[a.png]]›", [editCaption, "b", enter, "c"], "![[a.png]]<br>*b*\n\nc"],
    ["‹![a](a.png)›\\\n_b_", [editCaption], "![a](a.png)\\\n_b_"],
    ["‹![[a.png]]›<br>*old*", [editCaption, "new"], "![[a.png]]<br>*new*"],
    ["‹![[a.png]]›![[b.png]]", [editCaption, "店"], "![[a.png]]<br>*店*<br>![[b.png]]"],
    ["|‹![[a.png]]›|\n|-|", [editCaption, "b"], "|![[a.png]]<br>*b*|\n|-|"],
    ["‹![[a.png]]›", [setPicture({ size: "240" }), setPicture({ description: "A b" })], "![[a.png|A b|240]]"],
    ['‹![b|30x20](a.png "t")›', [setPicture({ size: "" })], '![b](a.png "t")'],
    ["|‹![[a.png\\|b]]›|\n|-|", [setPicture({ size: "240" })], "|![[a.png\\|b\\|240]]|\n|-|"],
    ["‹![[a.png]]›", [setPicture({ description: "2024" })], "![[a.png]]"],
  ],
  replacing: [
    ["@li likes `@li`\n\n|@li li|\n|-|", [replace("li", "bi")], "@li bikes `@bi`\n\n|@li bi|\n|-|"],
    ["- https://x.org/dev/a dev\n\n|dev@x.org dev|\n|-|", [replace("dev", "a b")], "- https://x.org/dev/a a b\n\n|dev@x.org a b|\n|-|"],
    ["Cat **cat** [cat](/cat) [[cat]]\n\n|cat|\n|-|", [replace("cat", "a|b")], "a|b **a|b** [a|b](/cat) [[cat]]\n\n|a\\|b|\n|-|"],
    ["a **b**\nc d", [replace("a b c", "x")], "x d"],
    ["aaa", [replace("a", "aa")], "aaaaaa"],
    ["a a", [replace("a", "b"), "@Mod-z"], "a a"],
  ],
  completing: [
    ["¦", ["```python", enter, "x"], "```python\nx\n```"],
    ["¦", ["```mermaid", enter, "x"], "```mermaid\nx\n```"],
    ["¦", [":smile: user:x:1"], "😄 user:x:1"],
    ["¦", [reshaping(makeToggle), "More", enter, "x"], "> [!note]- More\n> x"],
  ],
  joining: [
    ["a\n\n¦b", [back], "ab"],
    ["a¦\n\n## b", [del], "ab"],
    ["a¦\n\n## b\nc", [del], "ab\n\nc"],
    ["x\n\n## ¦b", [back], "x\n\nb"],
    ["- a\n- ¦b\n- c", [back], "- a\n\nb\n\n- c"],
    ["- a¦\n- b\n  - c", [del], "- ab\n  - c"],
    ["|a|\n|-|\n\n¦b", [back], "|a|\n|-|\n\nb"],
    ["x\n\n|a|\n|-|\n\n¦b", [back, back], "x\n\nb"],
    ["‹# T\n\n**a**\n\n- b›\n", ["x"], "# x\n"],
    ["\n\n## ¦a", ["@ArrowLeft", del], "## a"],
    ["```\na\n```\n\n¦b", [back, "x"], "```\nax\n```\n\nb"],
  ],
  typing: [
    ["¦", [bold, "@Mod-i", "abc"], "***abc***"],
    ["a **‹b›** c", ["xy"], "a **xy** c"],
    ["__ab¦__ x", ["c"], "__abc__ x"],
    ["¦", ["2 * 3 *a* b|c"], "2 * 3 *a\\* b|c"],
    ["¦", ["#1 wins"], "#1 wins"],
    ["¦", ["-5 and 1.5"], "-5 and 1.5"],
    ["¦", ["24. May"], "24\\. May"],
    ["¦", ["$5 and $10, a_b_c"], "$5 and $10, a_b_c"],
    ["¦", ["$x$"], "$x\\$"],
    ["¦", ["<b>x"], "\\<b>x"],
    ["¦", ["%% a"], "%\\% a"],
    ["[a¦](/x) b", ["c"], "[a](/x)c b"],
    ["[[P|‹a›]] b", ["x y"], "[[P|x y]] b"],
    ["`a¦b`", ["`"], "``a`b``"],
    ["**中¦**文", ["。"], "**中。**文"],
    ["[a¦b]\n\n[ab]: /x", ["c"], "[acb][ab]\n\n[ab]: /x"],
    ["T¦\n===\n", ["x"], "Tx\n===\n"],
    ["10<sup>6¦</sup>", ["7"], "10<sup>67</sup>"],
    ["¦a **b** c", [right, right, right, right, "x"], "a **b** xc"],
    ["a¦\n\n- b", [right, "x"], "a\n\n- xb"],
    ["-¦", ["a"], "- a"],
    ["a *b¦*", [compose("日本"), settleComposition], "a *b日本*"],
    ["a ¦", [bold, compose("日"), settleComposition], "a **日**"],
    ["`a` b¦ `", [compose("`"), settleComposition], "`a` b\\` `"],
  ],
  shortcuts: [
    ["¦", ["# T"], "## T"],
    ["¦", ["## T", enter, "- a"], "## T\n\n- a"],
    ["¦", ["1. a", enter, "b"], "1. a\n2. b"],
    ["¦", ["[] a"], "- [ ] a"],
    ["¦", ["> a"], "> a"],
    ["¦", ["``` a*"], "```\na*\n```"],
    ["a\n\n¦", ["---b"], "a\n\n***\n\nb"],
    ["¦", ["a **b c** `d` ~~e~~ f"], "a **b c** `d` ~~e~~ f"],
    ["see ¦", ["[[ADR]] x"], "see [[ADR]] x"],
  ],
  breaks: [
    ["**ab¦cd**", [enter], "**ab**\n\n**cd**"],
    ["**ab¦ cd**", [enter, "x"], "**ab**\n\n**xcd**"],
    ["a¦\n\nb\n", [enter, "x"], "a\n\nx\n\nb\n"],
    ["a¦\n", [enter, "x", enter, enter, "y"], "a\n\nx\n\n&nbsp;\n\ny\n"],
    ["a¦", [enter, back, "x"], "ax"],
    ["a¦", ["@Shift-Enter", "b"], "a<br>b"],
    ["¦", ["@Shift-Enter", "b"], "<br>b"],
    ["## a¦", [enter, "b"], "## a\n\nb"],
    ["## ¦a", [enter], "&nbsp;\n\n## a"],
    ["## ¦a", [enter, "@ArrowLeft", "b"], "b\n\n## a"],
    ["- a¦\n  - c", [enter], "- a\n- &nbsp;\n  - c"],
    ["- a¦\n  - c", [enter, "b"], "- a\n- b\n  - c"],
    ["* a¦", [enter, "b", enter, enter, "c"], "* a\n* b\n\nc"],
    ["* a¦\n\n* c", [enter, "b"], "* a\n\n* b\n\n* c"],
    ["1) a¦", [enter, "b"], "1) a\n2) b"],
    ["- [x] a¦", [enter, "b"], "- [x] a\n- [ ] b"],
    ["- [x] ¦a", [enter], "- [ ] \n- [x] a"],
    ["- a\n  - b¦", [enter, enter, "c"], "- a\n  - b\n- c"],
    ["- a\n\t- b¦", [enter, "c"], "- a\n\t- b\n\t- c"],
    ["> 1. a\n> - ¦b", [back], "> 1. a\n>\n> b"],
    ["- ‹a›\n- b", ["@Shift-Enter"], "- &nbsp;<br>\n- b"],
    ["> a¦", [enter, "b"], "> a\n>\n> b"],
    ["> a¦", [enter, enter, "b"], "> a\n\nb"],
    ["[[P|a¦b]] c", [enter], "[[P|ab]]\n\nc"],
    ["> [!tip] T¦", [enter, "b"], "> [!tip] T\n> b"],
  ],
  formats: [
    ["a ‹b ›c", [bold], "a **b** c"],
    ["**a ‹b› c**", [bold], "**a** b **c**"],
    ["‹a **b› c**", [bold], "**a b c**"],
    ["a ¦", [bold, "b c", bold, " d"], "a **b c** d"],
    ["‹a\n\n- b›", ["@Mod-i"], "*a*\n\n- *b*"],
    ["a‹\"b\"›c", [bold], "a\"**b**\"c"],
    ["‹a\\*b›", ["@Mod-e"], "`a*b`"],
    ["`‹*a*›`", ["@Mod-e"], "\\*a*"],
    ["‹a› b", ["@Mod-Shift-x", "@Mod-Shift-h"], "~~==a==~~ b"],
  ],
  lists: [
    ["- a\n- b¦", [tab], "- a\n  - b"],
    ["- a¦", [enter, tab], "- a\n\n  - "],
    ["- a¦", [enter, tab, "b"], "- a\n  - b"],
    ["- [ ] a¦", [enter, tab, "b", enter, untab, "c"], "- [ ] a\n  - [ ] b\n- [ ] c"],
    ["1. a\n2. b¦\n   c\n3. d", [tab], "1. a\n   1. b\n      c\n3. d"],
    ["- a\n  - b¦\n  - c", [untab], "- a\n- b\n  - c"],
    ["- a\n- ‹b\n- c›", [tab], "- a\n  - b\n  - c"],
    ["‹a\n\nb›", [list("number")], "1. a\n2. b"],
    ["- a¦\n- b", [list("task"), "@Mod-Enter"], "- [x] a\n- b"],
    ["- [ ] > a¦", [list("task")], "\\> a"],
    ["- ‹a\n- b›", [list("bullet")], "a\n\nb"],
    ["* a\n\nb¦", [list("bullet")], "* a\n* b"],
    ["- a¦\n- b", [reshaping(setHeading(2))], "## a\n\n- b"],
    ["- a\n\n  ```\n  b¦\n  ```", [enter, "c"], "- a\n\n  ```\n  b\n  c\n  ```"],
  ],
  blocks: [
    ["‹a\n\n- b›", [reshaping(toggleQuote)], "> a\n>\n> - b"],
    ["> a¦", [reshaping(toggleQuote)], "a"],
    ["¦", [reshaping(setCallout("tip")), "a"], "> [!tip]\n> a"],
    ["> [!tip]- T\n> a¦", [reshaping(setCallout("danger"))], "> [!danger]- T\n> a"],
    ["```\na¦\n```", ["*b*", enter, "c"], "```\na*b*\nc\n```"],
    ["```\na¦\n```", [enter, "```"], "````\na\n```\n````"],
    ["```\na¦\n```", [enter, enter, enter, "b"], "```\na\n```\n\nb"],
    ["```\n\ta¦\n```", [enter, enter, enter, "b"], "```\n\ta\n```\n\nb"],
    ["x\n\n## ‹a\n\n- b›", [back, "c"], "x\n\nc"],
    ["¦", [(state) => replaceText(state, state.selection.main, "a\nb\n\nc", "input.paste")], "a<br>b\n\nc"],
    ["**a**¦", [toggleCode, setLanguage(0, "go")], "```go\na\n```"],
    ["a¦", [insertBlock("$$\nx^2\n$$", "x^2"), "*y*", "@Escape", "b"], "a\n\n$$\n*y*\n$$\n\nb"],
    ["a ¦", [insertFormula, "a_1", enter, " b"], "a $a_1$ b"],
  ],
  figures: [
    ["```mermaid\ng\n```\n\n¦b", ["@ArrowLeft", "X"], "```mermaid\ngX\n```\n\nb"],
    ["a¦\n\n```mermaid\ng\n```", [right, "X"], "a\n\n```mermaid\nXg\n```"],
    ["---\nt: a\n---\n\n¦b", ["@ArrowLeft", "X"], "---\nt: aX\n---\n\nb"],
    ["---\nt: a\n---\n\n¦b", [selectAll, "X"], "---\nt: a\n---\n\nX"],
    ["![[P]]\n\n¦b", ["@ArrowLeft", "X"], "![[PX]]\n\nb"],
    ["a¦\n\n!!! note\n    b", [right, "X"], "a\n\n!!! note\n    Xb"],
    ["a¦\n\n---\n\nb", [right, "X"], "a\n\n---\n\nX\n\nb"],
    ["a¦\n\n---\n\nb", [right, del], "a\n\nb"],
    ["a¦\n\n---\n\nb", [right, right, "X"], "a\n\n---\n\nXb"],
    ["a¦", [paste("<table><tr><td>\n\n- b\n\n</td></tr></table>"), "c"], "a\n\n<table><tr><td>\n\n- b\n\n</td></tr></table>\n\nc"],
    ["a ^id¦", ["b", enter, "c"], "ab ^id\n\nc"],
    ["## H {#id}¦\n\nb", ["x", right, "y"], "## Hx {#id}\n\nyb"],
  ],
  links: [
    ["a ‹b› c", [setLink({ words: "b", target: "Plan" })], "a [[Plan|b]] c"],
    ["a ¦", [setLink({ words: "", target: "Plan" })], "a [[Plan]]"],
    ["www.x.org/a¦", [setLink({ words: "", target: "Plan" })], "[www.x.org/a](http://www.x.org/a)[[Plan]]"],
    ["www.x.org/(a¦", [setLink({ words: "", target: "Plan" })], "[www.x.org/(a](http://www.x.org/%28a)[[Plan]]"],
    ["‹**b** c›", [setLink({ words: "b c", target: "www.x.org/a (1)" })], "[**b** c](https://www.x.org/a%20%281%29)"],
    ["[a¦b](/x 'T')", [setLink({ words: "c", target: "/x" })], "[c](/x 'T')"],
    ["[a¦b](/x)", [setLink({ words: "ab", target: "" })], "ab"],
    ["| h |\n|-|\n| ‹a› |", [setLink({ words: "a", target: "P" })], "| h |\n|-|\n| [[P\\|a]] |"],
  ],
  pasting: [
    ["**a¦b**", [paste("x *y*")], "**ax *y*b**"],
    ["a¦b", [paste("## T\n\n- c\n")], "a\n\n## T\n\n- c\n\nb"],
    ["- a¦\n- d", [paste("- b\n- c")], "- a\n- b\n- c\n- d"],
    ["> a¦", [paste("```\nb\n```")], "> a\n>\n> ```\n> b\n> ```"],
    ["a¦", [paste("\n\n![[p.png]]")], "a\n\n![[p.png]]"],
    [grid, [paste("x\n\n- y|z")], "| a | b |\n|---|--:|\n| cx<br>y\\|z | d |\n| e | f |\n"],
    [grid, [paste("|1|2|3|\n|-|-|-|\n|4|5|6|")], "| a | b |  |\n|---|--:| --- |\n| 1 | 2 | 3 |\n| 4 | 5 | 6 |\n"],
  ],
  tables: [
    [grid, [" x|y", tab, "0"], "| a | b |\n|---|--:|\n| c x\\|y | d0 |\n| e | f |\n"],
    [grid, [enter, enter, "g", enter, enter, "h"], "| a | b |\n|---|--:|\n| c | d |\n| e | f |\n| g |  |\n\nh\n"],
    [grid, [table.addRow(0), "x"], "| a | b |\n|---|--:|\n| x |  |\n| c | d |\n| e | f |\n"],
    [grid, [table.moveRow(1), "x"], "| a | b |\n|---|--:|\n| e | f |\n| cx | d |\n"],
    [grid, [table.removeRow], "| a | b |\n|---|--:|\n| e | f |\n"],
    [grid, [table.addColumn(1), "x"], "| a |  | b |\n|---| --- |--:|\n| c | x | d |\n| e |  | f |\n"],
    [grid, [table.moveColumn(1)], "| b | a |\n|--:|---|\n| d | c |\n| f | e |\n"],
    [grid, [table.removeColumn], "| b |\n|--:|\n| d |\n| f |\n"],
    [grid, [table.alignColumn("center")], "| a | b |\n|:-:|--:|\n| c | d |\n| e | f |\n"],
    [grid, [table.removeTable, "x"], "x\n"],
    ["a | b\n-|-\nc¦ | d", [back], "a | b\n-|-\n|  | d"],
    ["|a|b|\n|-|-|\n|c¦|d|", ["\\"], "|a|b|\n|-|-|\n|c\\ |d|"],
    ["|a|\n|-|\n|[[P|b¦c]]|", ["x"], "|a|\n|-|\n|[[P|bxc]]|"],
    ["> |a|\n> |-|\n> |b¦|", [tab, "c"], "> |a|\n> |-|\n> |b|\n> | c |"],
  ],
};

for (const [name, group] of Object.entries(cases)) {
  test(name, () => {
    const wrong = group.flatMap(([text, steps, want]) => {
      const writer = new Writer(text);
      steps.forEach((step) => writer.do(step));
      return writer.text === want ? [] : [JSON.stringify({ text, got: writer.text, want, said: writer.said })];
    });
    assert.deepEqual(wrong, []);
  });
}

test("a refused edit says why", () => {
  for (const [text, step, why] of [["- a¦", tab, /first item/], ["[[P|a¦b]]", "]", /brackets/], [grid, table.moveRow(-1), /first row/], ["```\na¦\n```", bold, /code/]]) {
    const writer = new Writer(text);
    writer.do(step);
    assert.equal(writer.text, text.replace("¦", ""));
    assert.match(writer.said, why);
  }
});

test("a mention is found by its name", () => {
  assert.deepEqual(findWords(shownText(new Writer("a @li").state, mentions), "李华", false), [{ from: 2, to: 5, isText: false }]);
});

test("a copy has whole marks", () => {
  for (const [text, ...want] of [["## a **b‹c** [d›e](/x)", "**c** [d](/x)", "c d"], ["- a‹b\n  - c›d", "- b\n  - c", "b\nc"]]) {
    const { markdown, words } = copySelection(new Writer(text).state);
    assert.deepEqual([markdown, words], want);
  }
});

test("a range of cells is copied and cleared", () => {
  const writer = new Writer(grid);
  for (const key of ["@Shift-ArrowRight", "@Shift-ArrowDown"]) writer.do(key);
  const { words, markdown } = copyCells(writer.state);
  assert.equal(words, "c\td\ne\tf");
  assert.equal(tableFromTabs(words, 2), markdown);
  writer.do(bold);
  assert.match(writer.said, /Only text/);
  writer.do(del);
  assert.equal(writer.text, "| a | b |\n|---|--:|\n|  |  |\n|  |  |\n");
  writer.do(paste(markdown));
  assert.equal(writer.text, grid.replace("¦", ""));
  assert.equal(tableFromTabs("\tindented\n\tcode", 2), "");
});

test("a title changes alone", () => {
  for (const [text, heading] of [["# a\n\nb", "# a\n\n"], ["---\na: b\n---\n\nc\n=\n\nd", "\nc\n=\n"], ["```\n# a\n```", ""], ["# a\n# b", null], ["> # a", null]]) {
    assert.equal(cutTitle(text).heading, heading);
  }
  for (const [heading, words, want] of [["#  a `b` #\n", "x b", "#  x `b` #\n"], ["# \n\n", "*a*", "# \\*a*\n\n"], ["# a {#id}\n", "ab", "# ab {#id}\n"], ["# a {#id}\n", "a b", "# a b {#id}\n"]]) {
    assert.equal(retitle(heading, words), want);
    assert.equal(titleOf(want), words);
  }
});

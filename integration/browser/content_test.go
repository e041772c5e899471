//go:build browser

package browser

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

const paper = `By \eqref{eq:β}, $\ref{eq:α}$, $x = \eqref{own}$ and \eqref{none}:

\begin{equation}
x \in \R \label{eq:α}
\end{equation}

\begin{align}
\part f \and \infin &= \N \nonumber \\
\mbox{if $x$ is odd} &= \Q \label{eq:β}
\end{align}

$$y \tag{A}\label{own}$$

| a | b |
|---|---|
| $P(A|B)$ | $\|x\|$ |
`

func TestBrowserCommonTeX(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newDefaultBrowser(t)
	n.MustPut("Paper", paper)
	for _, address := range []string{"/Paper", "/Paper?edit"} {
		b.visit(n, address, "Paper")
		const shown = `((selector) => [...document.querySelectorAll(selector)].filter((part) => part.getBoundingClientRect().width > 0))`
		b.await(shown + `(".tml-ref").map((a) => a.textContent).join() === "(2),1,(A),(??)" && !document.querySelector(".unshown")`)
		b.await(shown + `("td .formula").map((formula) => formula.dataset.tex).join() === "P(A|B),|x|"`)
	}
	b.await(`Object.keys(commonMacros()).every((name) => temml.renderToString(name + "{a}{b}", { macros: commonMacros(), throwOnError: true }))`)

	if _, _, err := n.Do("PUT", "/-/files/preamble.sty", nil, strings.NewReader(`\newcommand{\open}{\frac{1}{2}`)); err != nil {
		t.Fatal(err)
	}
	b.visit(n, "/Paper", `preamble.sty cannot be read: \newcommand{\open}`)
	b.beforeEachPage(`{
		const send = fetch;
		window.fetch = (url, options) => String(url).endsWith("?macros") ? new Response("", { status: 503 }) : send(url, options);
	}`)
	b.visit(n, "/Paper", "preamble.sty did not load")
}

func TestBrowserNumbersEquations(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newDefaultBrowser(t)
	n.MustPut("Lemma", `\begin{align}e\label{a}\\f\label{inner}\end{align}

See \eqref{a} and \eqref{long}.`)
	n.MustPut("Paper", `![[Lemma]]

\begin{equation}\abs{x} = \norm*{y}\label{a}\end{equation}

![[Lemma]]

\begin{multline}\label{long} a \\ b \\[2pt] \begin{cases}1\\2\end{cases}\end{multline}

\begin{eqnarray}a &=& 1 \\ b &=& 2\label{last}\end{eqnarray}

See \eqref{a}, \eqref{inner} and \eqref{last}.`)
	b.visit(n, "/Paper", "Paper")
	const references = `[...document.querySelectorAll(".tml-ref")]`
	b.await(references + `.map((a) => a.textContent).join("") === "(1)(6)(4)(6)(3)(2)(8)" && !document.querySelector(".unshown")`)
	b.await(references + `.every((a) => {
		const tag = document.getElementById(a.getAttribute("href").slice(1)).querySelector(".tml-eqn");
		return a.textContent === "(" + ([...document.querySelectorAll(".tml-eqn")].indexOf(tag) + 1) + ")";
	})`)
}

func TestBrowserPreambleLoadsOrSaysSo(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newDefaultBrowser(t)
	wide := strings.Join(strings.Split(`\newcommand{\own}{4711}`, ""), "\x00")
	for _, tt := range []struct{ folder, preamble, want string }{
		{"Little", "\xff\xfe" + wide + "\x00", "4711"},
		{"Big", "\xfe\xff\x00" + wide, "4711"},
		{"Unmarked", wide + "\x00", "preamble.sty did not load"},
		{"Paired", `\DeclarePairedDelimiter{\own}{(}{)}`, `cannot be read: \DeclarePairedDelimiter`},
	} {
		n.MustPut(tt.folder+"/Paper", `$\own$`)
		if _, _, err := n.Do("PUT", "/-/files/"+tt.folder+"/preamble.sty", nil, strings.NewReader(tt.preamble)); err != nil {
			t.Fatal(err)
		}
		b.visit(n, "/"+tt.folder+"/Paper", tt.want)
	}
}

func TestBrowserRemovesAPositionOrAsks(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	b.editor(n, "Trip")
	b.script(`
		const jpeg = [new Uint8Array([255, 216, 255, 225, 0, 61]), 'http://ns.adobe.com/xap/1.0/\0<a exif:GPSLatitude="52,31N"/>'];
		const files = new DataTransfer();
		files.items.add(new File(jpeg, "removed.jpg"));
		for (const name of ["kept.gif", "cancelled.gif"]) files.items.add(new File(['GIF89a <a exif:GPSLatitude="52,31N"/>'], name));
		document.querySelector("textarea").dispatchEvent(new DragEvent("drop", { dataTransfer: files, cancelable: true }));`)
	for _, answer := range [][2]string{{"kept", "1"}, {"cancelled", "2"}} {
		b.awaitText(answer[0] + ".gif has a GPS position")
		b.script(`document.querySelector("[data-file-question] button:nth-of-type(` + answer[1] + `)").click()`) // it scrolls away from a pointer
	}
	b.click(saveButton)
	b.await(pageSaved)
	if text := n.RawText("Trip"); strings.Count(text, "![[") != 2 {
		t.Errorf("the page is %q", text)
	}
	for name, want := range map[string]bool{"removed.jpg": false, "kept.gif": true} {
		_, file, err := n.Do("GET", "/-/files/Trip/"+name, nil, nil)
		if err != nil || strings.Contains(string(file), "GPSLatitude") != want {
			t.Errorf("%s is %q, %v", name, file, err)
		}
	}
}

// TestBrowserGivesBasesAHeight: WebKit draws no script whose base has none. The lane engines looks at its pixels.
func TestBrowserGivesBasesAHeight(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.MustPut("Water", `H$_2$O, m$^2$, ${}^{14}_6C$, $\ce{CO2}$, $\,_2$, $\smash{x}_2$, $\underset{2}{}$`)
	b.visit(n, "/Water", "Water")
	b.await(`[...document.querySelectorAll(":is(msub, msup, msubsup, munder) > :first-child")]
		.filter((base) => base.getBoundingClientRect().height > 0).length === 7`)
}

package wiki_test

import (
	"net/url"
	"slices"
	"strings"
	"testing"
)

func TestSearch(t *testing.T) {
	w := newWorld(t, nil)
	w.write("Shop/Tyres", "# Tyres\n\nA flat tyre needs a **patch**, or a new café racer.")
	w.write("Shop/Pump", "Pumps for each tyre. #tools")
	w.write("京都", "# 京都\n\n自転車の修理は東京のデータベースにあります。")
	w.write("Shop/Pads", "---\ntags: [brakes]\n---\nSwap both.")
	w.write("Notes", "The tyre is flat. <b>x</b> & y")
	w.write("Code", "Call `getUserName` of the HTTPServer.")
	w.write("Bus", "---\ntags: [Müsli, team/alpha]\n---\nDie Straßenbahnhaltestelle. #include")
	w.write("Tram", "Eine Haltestelle. The word team.")
	w.awaitBody(v1+"search?q=haltestelle", "Tram")
	for _, c := range []struct {
		query string
		want  []string // the first results, in this order
	}{
		{"tyres", []string{"Notes", "Shop/Pump", "Shop/Tyres"}}, // also the singular
		{"TYRE flat", []string{"Notes", "Shop/Tyres"}},
		{`"flat tyre"`, []string{"Shop/Tyres"}},
		{"pat", []string{"Shop/Tyres"}},
		{"cafe", []string{"Shop/Tyres"}},
		{"brakes", []string{"Shop/Pads"}}, // a tag
		{"racers", []string{"Shop/Tyres"}},
		{"pathc", []string{"Shop/Tyres"}},
		{"修理", []string{"京都"}},
		{"ベース", []string{"京都"}},
		{"理修", nil},
		{"tag:tools", []string{"Shop/Pump"}},
		{"tag:#Tools tyre", []string{"Shop/Pump"}},
		{"in:shop tyre by:ann", []string{"Shop/Pump", "Shop/Tyres"}},
		{"tyre by:bob", nil},
		{"tyre zebra", []string{"Notes", "Shop/Pump", "Shop/Tyres"}},
		{"tyre -flat", []string{"Shop/Pump"}},
		{"tyre -flats", []string{"Notes", "Shop/Pump", "Shop/Tyres"}},
		{`tyre -"flat tyre"`, []string{"Notes", "Shop/Pump"}},
		{"tyre -in:Shop", []string{"Notes"}},
		{"tyre -#tools -by:bob", []string{"Notes", "Shop/Tyres"}},
		{"-tyre -tag:brakes -haltestelle", []string{"Bus", "Code", "Home", "京都"}},
		{"#müsli", []string{"Bus"}},
		{"#MUSLI", []string{"Bus"}},
		{"#team", []string{"Bus"}},
		{"#team/alpha", []string{"Bus"}},
		{"tag:team", []string{"Bus"}},
		{"#eine", []string{"Tram"}}, // no page has the tag, but one has the word
		{"username", []string{"Code"}},
		{"get user", []string{"Code"}},
		{"server", []string{"Code"}},
		{"Haltestelle", []string{"Bus", "Tram"}},
		{"-", nil},
		{`"`, nil},
		{"zebra", nil},
	} {
		got := w.values("search?q="+url.QueryEscape(c.query), "path")
		got = slices.DeleteFunc(got, func(name string) bool { return strings.HasPrefix(name, "Help/") })
		slices.Sort(got)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, not %q", c.query, got, c.want)
		}
	}
	if a := w.get(v1 + "search?q=flat+is"); !strings.Contains(a.Body.String(), `"The tyre <mark>is</mark> <mark>flat</mark>. x &amp; y"`) {
		t.Errorf("snippet: %s", a.Body)
	}
	w.write("Notes", "gone")
	w.awaitBody(v1+"search?q=gone", "Notes")
	if got := w.values("search?q=flat", "path"); !slices.Equal(got, []string{"Shop/Tyres"}) {
		t.Errorf("after the edit: %q", got)
	}
}

func TestSearchRanking(t *testing.T) {
	w := newWorld(t, nil)
	filler := strings.Repeat("Lorem ipsum dolor sit amet. ", 3000)
	for name, text := range map[string]string{
		"Bills": "Use the [portal](https://ledger.oldhost.test/start), <a href='smb://nas/Tax%20returns'>too</a>.", "Pump": "---\nowner: Quentin\n---\nOil it.",
		"One": "A driver in C++17.", "Two": "A client in C#.", "C": "Vitamin C helps.", "Fruit": "| Sorts |\n|---|\n| fig<br>plum |",
		"Fa": "کیف ۴۲", "Ja": "サーバーA", "De": "Donau\u00addampfer in Łódź",
		"Runbook": "# Database failover\n\nRun `pg_ctl promote -D /srv`.", "Other": "We promote pg_ctl, plan d.",
		"Log":      "What to do when it is down: ask. " + filler + "The database has a needle and a quota.",
		"Handbook": "## Quotas\n\nAsk the office.", "Chat": "Quotas, ask the office.", "Refund policy": "Within a month.",
	} {
		w.write(name, text)
	}
	w.write("Last", "zeppelin")
	w.awaitBody(v1+"search?q=zeppelin", "Last")
	for query, want := range map[string]string{
		"ledger.oldhost.test": "Bills", "tax returns": "Bills", "Quentin": "Pump", "C++": "One", "c#": "Two", "plum": "Fruit",
		"كيف": "Fa", "42": "Fa", "ｻｰﾊﾞｰ": "Ja", "Donaudampfer": "De", "lodz": "De",
		"pg_ctl promote -D": "Runbook", "pg_ctl promote -D /srv": "Runbook", "pg_ctl -failover": "Other",
		"what to do when the database is down": "Runbook", "quota": "Handbook", "refunded policies": "Refund policy",
		"how do I get a refund for my purchase?": "Refund policy",
	} {
		if got := w.values("search?q="+url.QueryEscape(query), "path"); len(got) == 0 || got[0] != want {
			t.Errorf("%s: %q, want %s first", query, got, want)
		}
	}
	wantBody(t, w.get(v1+"search?q=needles"), "has a <mark>needle</mark> and")
	for _, long := range []string{strings.Repeat("x", 501), strings.Repeat("x+", 65)} {
		for _, path := range []string{v1 + "search?q=", "/-/search?q="} {
			response := w.get(path + long)
			wantStatus(t, response, 400)
			wantBody(t, response, "query is too long")
		}
	}
}

func TestSearchWithAndWithoutHyphens(t *testing.T) {
	w := newWorld(t, nil)
	for name, text := range map[string]string{
		"A": "The Wi-Fi, your 401(k), form SF\u2011182 and an up-to-date co-op. Die E-Mail-Adresse.",
		"B": "Ask, e.g., for the wifi by emails. See 401k, sf182 and uptodate. Room 12.",
		"C": "Say wi fi to the cooperation. Rooms 1-2.",
	} {
		w.write("In/"+name, text)
	}
	w.write("Last", "zeppelin")
	w.awaitBody(v1+"search?q=zeppelin", "Last")
	for query, want := range map[string]string{
		"wifi": "AB", "WI-FI": "ABC", `"wifi"`: "B", "email": "AB", "e-mail": "AB", "emails": "AB", "Email-Adresse": "A", "401k": "AB", "401(k)": "AB",
		"sf182": "AB", "SF-182": "AB", "uptodate": "AB", "up-to-date": "AB", "co-op": "A", "12": "B", "1-2": "C",
	} {
		got := w.values("search?q=in:In+"+url.QueryEscape(query), "title")
		slices.Sort(got)
		if strings.Join(got, "") != want {
			t.Errorf("%s: %q, want %s", query, got, want)
		}
	}
	wantBody(t, w.get(v1+"search?q=wifi"), "The <mark>Wi</mark>-<mark>Fi</mark>, your")
	wantBody(t, w.get(v1+"search?q=e-mail+room"), "Ask, e.g., for the wifi by <mark>emails</mark>")
}

func TestExcerptsShowNoMarkup(t *testing.T) {
	w := newWorld(t, nil)
	w.write("Regatta", "---\nlayout: wide\nowner: Quentin\n---\n> [!tip] Oars\n> Bring **two** ==zeppelins==. ^id\n\n"+
		"![[Regatta/Pasted image 1.png|300]] ![](Regatta/b.png) <img src=c.png> %%hidden%%\n\n- [ ] See [the map](https://maps.test/lake){.x}\n\n```mermaid\ngraph TD; Quay-->Buoy\n```\n\n$$\n\\frac{a}{b}\n$$")
	w.awaitBody(v1+"search?q=zeppelins", "Regatta")
	for query, want := range map[string]string{
		"zeppelins":  "Oars Bring two <mark>zeppelins</mark>. See the map",
		"regatta":    "Oars Bring two zeppelins. See the map",
		"pasted+png": "Regatta/<mark>Pasted</mark> image 1.<mark>png</mark>",
		"quentin":    "<mark>Quentin</mark>",
		"lake":       "https://maps.test/<mark>lake</mark>",
		"quay":       "graph TD; <mark>Quay</mark>--&gt;Buoy",
	} {
		if got := w.values("search?q="+query, "snippet"); len(got) == 0 || got[0] != want {
			t.Errorf("%s: %q, want %q", query, got, want)
		}
	}
}

func TestSearchListsFilesByName(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{"Forms/Mileage-claim.csv", "Forms/Café_menu.pdf", "1.log", "2.log", "3.log", "4.log", "5.log", "6.log"} {
		wantStatus(t, w.do("PUT", "/-/files/"+name, "x"), 201)
	}
	for query, want := range map[string]string{
		"claim+MILEAGE": `href="/-/files/Forms/Mileage-claim.csv"`, "mileageclaim&in=Forms": "Mileage-claim.csv", "cafe-menu": "Café_menu.pdf",
		"log": `?prefix=&amp;q=log">Show more`, "zeppelin": "contents are not searched",
	} {
		wantBody(t, w.get("/-/search?q="+query), want)
	}
	if got := w.values("search?q=mileage", "path"); len(got) > 0 {
		t.Errorf("the API lists %q as pages", got)
	}
}

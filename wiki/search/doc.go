// Package search finds pages by their words.
//
// An [Index] is a cache in a folder of its own. It follows the change feed, so it never
// delays a save. If it is missing, damaged, of another format, or was not closed, it is built
// again from the pages. The library bleve keeps it; rank.go scores its postings by BM25. It holds no copy
// of the texts: titles and snippets are cut from the current revisions in the store.
//
// A few changed pages wait for the next query, or for a minute. A query has them indexed first, and waits for that
// for five seconds at most.
//
// # Words
//
// A word is a run of letters and digits. Characters of scripts without spaces, such as
// Chinese, Japanese and Thai, and Korean syllables are words of their own. Capitals, accents and letter
// forms do not count. Property values and the addresses of links are words of their page.
//
// # Queries
//
//	tyre pump        pages with both words, their inflections, or words that begin like them
//	"flat tyre"      the words in this order
//	-flat            no pages with this word; also before a phrase or one of the following
//	tag:shop, #shop  pages with this tag, or one below it such as #shop/tools
//	in:Guides        pages in this folder and below, and the page of exactly this name
//	by:ann           pages that Ann changed last
//
// English inflections count in all pages. German, French, Spanish and Russian ones count in pages that may be in that
// language, and rank below the typed form unless the query is a question. Müller and Mueller find each other.
//
// A word is also found in a longer one, such as user in getUserName. It is found at the end of
// long words, such as Haltestelle in Straßenbahnhaltestelle.
//
// A word is found with and without hyphens: wifi and Wi-Fi, 401k and 401(k). In quotes, it counts as it was typed.
//
// A number is found without the letters before it: 2.14.3 in v2.14.3, and 9001 in ISO9001.
//
// C++ and C# are words of their own. -D does not leave out pages that have "-D" themselves, so a
// pasted command finds its page.
//
// Three or more words are a question: English stop words are optional, and pages that lack some
// words are listed too if few have all. A query has at most 500 bytes and 64 words.
//
// Such characters in a row find the pages that have them as typed, and after those the pages that have each
// of them next to one of its neighbors. If these are few, a row of four or more also finds pages with some pairs.
// In Thai and its kin, triples take the place of pairs.
//
// If no page has all words, words that differ in one or two letters count too. If there is
// still none, pages with one of the words are found. [Index.Find] names such results as guesses.
package search

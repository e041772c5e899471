package search

import (
	"slices"
	"unicode"
	"unicode/utf8"
)

// Nothing tells where the words of 如何备份数据库 end. So a page matches such a part of a query by its pieces: each pair of
// neighboring characters. It has the whole part if each character is in a piece that it has.

// piece is a stretch of the terms of a part.
type piece struct {
	part
	from int // number of its first term
}

// pieceLength returns how many terms a piece has that begins with a term. Two letters of Thai are in almost any text.
func pieceLength(term string) int {
	first, _ := utf8.DecodeRuneInString(term)
	if unicode.In(first, spacelessLetters...) {
		return 3
	}
	return 2
}

// cutPieces gives pieces to the words of a query that have characters without spaces.
func (q *query) cutPieces() {
	for i, p := range q.parts {
		at := slices.IndexFunc(p.terms, isSpaceless)
		if !p.isWord() || at < 0 {
			continue
		}
		pieces := piecesOf(p)
		if len(pieces) < 2 { // the phrase itself
			continue
		}
		q.parts[i].pieces = pieces
		q.runOn = q.runOn || len(p.terms) >= 2*pieceLength(p.terms[at])
	}
}

// piecesOf returns the pieces of a part, ordered by their beginning. A word of another script is also one by itself.
func piecesOf(p part) (pieces []piece) {
	for i, term := range p.terms {
		if !isSpaceless(term) {
			word := part{terms: p.terms[i : i+1]}
			if i == 0 {
				word.symbol = p.symbol
			}
			pieces = append(pieces, piece{word, i})
		}
		end := i + pieceLength(term)
		if end <= len(p.terms) && slices.ContainsFunc(p.terms[i:end], isSpaceless) {
			pieces = append(pieces, piece{part{terms: p.terms[i:end]}, i})
		}
	}
	return pieces
}

// cover is what the pieces of a part have found in a document.
type cover struct {
	score float32
	terms uint16 // how many are in those pieces
	end   uint16 // of the last of them
}

// tallyPieces scores a part by its pieces, and as a phrase.
func (s *scorer) tallyPieces(tallies []tally, p part) {
	covers := make([]cover, s.slots)
	for _, piece := range p.pieces {
		found := s.score(piece.part)
		weight := s.rarity(found) / float32(len(piece.terms)) // pieces overlap
		from, end := uint16(piece.from), uint16(piece.from+len(piece.terms))
		for doc, score := range found {
			if score == 0 {
				continue
			}
			c := &covers[doc]
			c.score += weight * score
			if end > c.end {
				c.terms += end - max(from, c.end)
				c.end = end
			}
		}
		s.release(found)
	}
	exact := s.newScores()
	defer s.release(exact)
	s.addPhrase(exact, p.terms)
	weight := literalWeight * s.rarity(exact)
	for doc, c := range covers {
		t := &tallies[doc]
		share := float32(c.terms) / float32(len(p.terms))
		if exact[doc] > 0 {
			share = 1
			t.exact++
		}
		t.score += share*c.score + weight*exact[doc]
		t.words += share
		if share < 1 {
			t.lacks |= 1 << s.part
		}
	}
}

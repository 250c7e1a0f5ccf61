package search

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

const (
	// queryBytesMax leaves room for a pasted error message. It bounds the work that a caller without a login can cause.
	queryBytesMax = 2000
	hitsMax       = 10
)

// Factors of a section's score.
const (
	pairFactor      = 0.6 // for a term that is a pair of words
	namedFactor     = 1.8 // the query is its heading, or one of its keywords
	referenceFactor = 0.6 // a guide helps more than an entry of the reference with the same words
)

// Hit is the section of a page that fits a query best.
type Hit struct {
	Page    *Page
	Section string // its heading; "" for the beginning of the page
	Anchor  string // likewise
	Excerpt string
}

// Search returns the best pages for some words, the best first. Words may be mistyped, and the last one unfinished.
// It fails only if the query is too long.
func (m *Manual) Search(query string) ([]Hit, error) {
	if len(query) > queryBytesMax {
		return nil, fmt.Errorf("the search has %d bytes, more than %d: give a few words", len(query), queryBytesMax)
	}

	terms := termsOf(m.index.correct(wordsOf(query)), m.index.stem)
	var hits []Hit

	for _, found := range m.index.rank(terms) {
		if len(hits) == hitsMax {
			break
		}
		if slices.ContainsFunc(hits, func(better Hit) bool { return better.Page == found.page }) {
			continue
		}

		hit := Hit{Page: found.page, Excerpt: m.index.excerpt(found.section, terms)}
		if found.section.Level > 1 {
			hit.Section = found.section.Heading
			hit.Anchor = found.section.Anchor
		}
		hits = append(hits, hit)
	}
	return hits, nil
}

// rank returns the sections that have any of the terms, the best first.
func (x *index) rank(terms []string) (ranked []entry) {
	scores := make([]float64, len(x.entries))
	covered := make([]float64, len(x.entries)) // the rarity of the query's words that an entry has

	for _, term := range slices.Compact(slices.Sorted(slices.Values(withPairs(terms)))) {
		rarity := x.rarity(term)
		for _, p := range x.postings[term] {
			score := rarity * float64(p.weight) / (float64(p.weight) + saturation)
			if isPair(term) {
				score *= pairFactor
			} else {
				covered[p.entry] += rarity
			}
			scores[p.entry] += score
		}
	}

	var order []int
	query := strings.Join(terms, " ")
	for n, e := range x.entries {
		if scores[n] > 0 {
			scores[n] *= covered[n] * e.factor(query)
			order = append(order, n)
		}
	}

	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(scores[b], scores[a]) })
	for _, n := range order {
		ranked = append(ranked, x.entries[n])
	}
	return ranked
}

func (e entry) factor(query string) float64 {
	factor := 1.0
	if slices.Contains(e.names, query) {
		factor *= namedFactor
	}
	if e.page.IsReference() {
		factor *= referenceFactor
	}
	return factor
}

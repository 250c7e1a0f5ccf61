package search

import (
	"slices"
	"strings"
)

const (
	excerptWordsMax = 36
	// excerptLeadWords is how many words an excerpt shows before the first one of the query.
	excerptLeadWords = 12
)

// excerpt returns the part of a section that has most of the query's terms, or its beginning.
func (x *index) excerpt(section *Section, terms []string) string {
	wanted := withPairs(terms)
	best := ""
	bestScore := -1.0

	for _, passage := range section.passages {
		has := withPairs(termsOf(wordsOf(passage), x.stem))
		slices.Sort(has)

		score := 0.0
		for _, term := range wanted {
			if _, found := slices.BinarySearch(has, term); found {
				score += x.rarity(term)
			}
		}

		if score > bestScore {
			best = passage
			bestScore = score
		}
	}
	return x.shorten(best, terms)
}

// shorten cuts a long passage around the first word that has one of the terms.
func (x *index) shorten(passage string, terms []string) string {
	words := strings.Fields(passage)
	first := slices.IndexFunc(words, func(word string) bool {
		return slices.ContainsFunc(termsOf(wordsOf(word), x.stem), func(term string) bool { return slices.Contains(terms, term) })
	})

	from := max(0, min(first-excerptLeadWords, len(words)-excerptWordsMax))
	to := min(from+excerptWordsMax, len(words))
	text := strings.Join(words[from:to], " ")

	if from > 0 {
		text = "… " + text
	}
	if to < len(words) {
		text += " …"
	}
	return text
}

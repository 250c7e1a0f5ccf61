package search

import (
	"math"
	"path"
	"strings"
)

// The weight of a term depends on where it stands. One mention in the text of a section weighs 1.
const (
	headingWeight = 5 // also of a section's keywords
	// topicWeight is that of a page's title and keywords for its first section, and topicEchoWeight for its other sections.
	topicWeight     = 8
	topicEchoWeight = 1
)

// The constants of BM25, the usual formula for ranking. Further mentions of a term count less and less, and so do those in
// sections with more than usualTerms.
const (
	saturation = 3
	usualTerms = 120
)

// index finds sections by their terms.
type index struct {
	entries  []entry
	postings map[string][]posting // by term
	stems    map[string]string    // by word
}

// entry is a section in the index.
type entry struct {
	page    *Page
	section *Section
	names   []string // the terms of its heading and of each keyword; for a first section also those of the file's name
}

// posting says how much a term weighs in an entry.
type posting struct {
	entry  int32
	weight float32
}

func newIndex() *index {
	return &index{postings: map[string][]posting{}, stems: map[string]string{}}
}

func (x *index) add(page *Page) {
	topics := append([]string{page.Title, path.Base(page.Name)}, page.Keywords...)

	for n := range page.Sections {
		section := &page.Sections[n]
		weights := x.weighText(section.passages)
		names := append([]string{section.Heading}, section.keywords...)

		if n == 0 {
			names = topics
			x.weighOnce(weights, topics, topicWeight)
		} else {
			x.weighOnce(weights, names, headingWeight)
			x.weighOnce(weights, topics, topicEchoWeight)
		}

		added := entry{page: page, section: section}
		for _, name := range names {
			added.names = append(added.names, strings.Join(x.termsOf(name), " "))
		}

		for term, weight := range weights {
			x.postings[term] = append(x.postings[term], posting{int32(len(x.entries)), float32(weight)})
		}
		x.entries = append(x.entries, added)
	}
}

// weighText counts the terms of a section's text, relative to its length.
func (x *index) weighText(passages []string) map[string]float64 {
	weights := map[string]float64{}
	length := 0
	for _, passage := range passages {
		terms := x.termsOf(passage)
		length += len(terms)

		for _, term := range withPairs(terms) {
			weights[term]++
		}
	}

	dilution := 0.5 + 0.5*float64(length)/usualTerms
	for term := range weights {
		weights[term] /= dilution
	}
	return weights
}

// weighOnce adds a weight to each term of the texts, however often they have it.
func (x *index) weighOnce(weights map[string]float64, texts []string, weight float64) {
	seen := map[string]bool{}
	for _, text := range texts {
		for _, term := range withPairs(x.termsOf(text)) {
			if !seen[term] {
				weights[term] += weight
			}
			seen[term] = true
		}
	}
}

// termsOf remembers the stem of each word, so only add may call it.
func (x *index) termsOf(text string) []string {
	return termsOf(wordsOf(text), func(word string) string {
		if x.stems[word] == "" {
			x.stems[word] = stem(word)
		}
		return x.stems[word]
	})
}

// stem is faster than the function of that name for the words of the manual.
func (x *index) stem(word string) string {
	if known := x.stems[word]; known != "" {
		return known
	}
	return stem(word)
}

// rarity is large for a term that few sections have.
func (x *index) rarity(term string) float64 {
	sections := float64(len(x.postings[term]))
	return math.Log(1 + (float64(len(x.entries))-sections+0.5)/(sections+0.5))
}

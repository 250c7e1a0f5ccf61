package search_test

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/belfryhq/belfry/node/manual/search"
)

func load(t *testing.T, pages map[string]string) *search.Manual {
	t.Helper()
	files := fstest.MapFS{}
	for name, text := range pages {
		files[name+".md"] = &fstest.MapFile{Data: []byte(text)}
	}

	manual, err := search.Load(files)
	if err != nil {
		t.Fatal(err)
	}
	return manual
}

func TestSearch(t *testing.T) {
	for _, c := range []struct {
		name  string
		pages map[string]string
		query string
		want  []string
	}{
		{
			"a heading ranks above a mention",
			map[string]string{"a": "# A\n\n## Other\n\nA quorum, and a quorum.", "b": "# B\n\n## Lose the quorum\n\nText."},
			"quorum", []string{"b#lose-the-quorum", "a#other"},
		},
		{
			"a keyword finds a page that does not use the word",
			map[string]string{"a": "# A\n\nNot about the GDPR.", "b": "# B\n\n<!-- keywords: erasure, GDPR -->\n\nText.\n\n## More\n\nText."},
			"gdpr", []string{"b#", "a#"},
		},
		{
			"a phrase ranks above its scattered words",
			map[string]string{"a": "# A\n\nLimit each rate.", "b": "# B\n\nEach rate limit."},
			"rate limit", []string{"b#", "a#"},
		},
		{
			"all words rank above many mentions of one",
			map[string]string{"a": "# A\n\n## Pause\n\nPause, pause, pause.", "b": "# B\n\nA rule may pause."},
			"pause rule", []string{"b#", "a#pause"},
		},
		{
			"a guide ranks above the reference",
			map[string]string{"reference/a": "# A\n\nA backfill.", "z": "# Z\n\nA backfill."},
			"backfill", []string{"z#", "reference/a#"},
		},
		{"a page has one hit", map[string]string{"a": "# A\n\nA pool.\n\n## Pools\n\nA pool."}, "pool", []string{"a#pools"}},
		{"other forms of a word match", map[string]string{"a": "# A\n\nIt was retried."}, "Retries?", []string{"a#"}},
		{"a flag matches its field", map[string]string{"a": "# A\n\n```\nkeep_steps\n```"}, "--keep-steps", []string{"a#"}},
		{"a job is a run", map[string]string{"a": "# A\n\nA run."}, "jobs", []string{"a#"}},
		{"the last word may be unfinished", map[string]string{"a": "# A\n\nKubernetes."}, "kuber", []string{"a#"}},
		{"a letter may be missing", map[string]string{"a": "# A\n\nA schedule."}, "shedule it", []string{"a#"}},
		{"letters may be swapped", map[string]string{"a": "# A\n\nCron."}, "corn", []string{"a#"}},
		{"a long word may have two mistakes", map[string]string{"a": "# A\n\nIdempotent."}, "indempotant", []string{"a#"}},
		{"a known word stays", map[string]string{"a": "# A\n\nA role.", "b": "# B\n\nA rule."}, "rule", []string{"b#"}},
		{"numbers and other short words stay", map[string]string{"a": "# A\n\n8420 loss key"}, "8421 boss kea", nil},
		{"a contraction is spelled out", map[string]string{"a": "# A\n\nIt cannot."}, "can't", []string{"a#"}},
		{"a section has its own keywords", map[string]string{"a": "# A\n\n## B\n\n<!-- keywords: undo -->\n\n## C"}, "undo", []string{"a#b"}},
		{"the contents are no hit", map[string]string{"README": "# Contents\n\nHolidays."}, "holidays", nil},
		{"fillers match nothing", map[string]string{"a": "# A\n\nHow do I howl?"}, "do I how", nil},
		{"punctuation and broken text match nothing", map[string]string{"a": "# A\n\n.*"}, ".* \xff\x00", nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			hits, err := load(t, c.pages).Search(c.query)
			if err != nil {
				t.Fatal(err)
			}

			var got []string
			for _, hit := range hits {
				got = append(got, hit.Page.Name+"#"+hit.Anchor)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%q finds %q, want %q", c.query, got, c.want)
			}
		})
	}
}

func TestAnExcerptShowsTheWordsOfTheQuery(t *testing.T) {
	filler := strings.Repeat("word ", 50)
	manual := load(t, map[string]string{
		"table": "# Messages\n\n| line | remedy |\n|---|---|\n| `no leader` | Wait |\n| `disk is full` | Free **space** |\n",
		"long":  "# Long\n\n" + filler + "needle " + filler,
	})

	for query, want := range map[string]string{
		"disk is full": "disk is full · Free space",
		"needle":       "… " + strings.Repeat("word ", 12) + "needle " + strings.Repeat("word ", 23) + "…",
	} {
		hits, err := manual.Search(query)
		if err != nil || len(hits) != 1 || hits[0].Excerpt != want {
			t.Errorf("%q finds %+v, %v; want the excerpt %q", query, hits, err, want)
		}
	}
}

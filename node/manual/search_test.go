package manual_test

import (
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/manual"
	"github.com/belfryhq/belfry/node/manual/search"
)

func load(t *testing.T) *search.Manual {
	t.Helper()
	loaded, err := search.Load(manual.Files())
	if err != nil {
		t.Fatal(err)
	}
	return loaded
}

// pages returns the pages whose files match a pattern.
func pages(t *testing.T, patterns ...string) (all []*search.Page) {
	t.Helper()
	for _, pattern := range patterns {
		files, err := fs.Glob(manual.Files(), pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("%s matches no page: %v", pattern, err)
		}

		for _, file := range files {
			page, err := search.ReadPage(manual.Files(), strings.TrimSuffix(file, ".md"))
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, page)
		}
	}
	return all
}

func firstThree(t *testing.T, loaded *search.Manual, query string) (names []string) {
	t.Helper()
	hits, err := loaded.Search(query)
	if err != nil {
		t.Fatal(err)
	}

	for _, hit := range hits[:min(3, len(hits))] {
		names = append(names, hit.Page.Name)
	}
	return names
}

func TestStandardTermsFindTheirPages(t *testing.T) {
	loaded := load(t)
	for term, name := range map[string]string{
		"idempotent":        "idempotency",
		"retention":         "retention",
		"authentication":    "authentication",
		"rate limit":        "rate-limits",
		"throttle":          "rules",
		"debounce":          "rules",
		"daylight saving":   "schedules",
		"high availability": "high-availability",
		"quorum":            "high-availability",
		"durable":           "steps",
		"deterministic":     "steps",
		"fan-out":           "steps",
		"pagination":        "api",
		"audit log":         "audit-log",
		"API key":           "secrets",
		"SSO":               "sso",
		"GDPR":              "personal-data",
		"web UI":            "web-ui",
	} {
		if found := firstThree(t, loaded, term); !slices.Contains(found, name) {
			t.Errorf("%q finds %q first, want %s among them", term, found, name)
		}

		text, _ := loaded.Page(name).Markdown("")
		if !strings.Contains(strings.ToLower(text), strings.ToLower(term)) {
			t.Errorf("the text of %s does not use the term %q", name, term)
		}
	}
}

func TestEverydayWordsFindTheirPages(t *testing.T) {
	loaded := load(t)
	for query, name := range map[string]string{
		"run every other week":                      "recipes",
		"only during office hours":                  "recipes",
		"remind customer 3 days before appointment": "recipes",
		"remember a value between runs":             "recipes",
		"workflows":                                 "recipes",
		"function or task":                          "concepts",
		"which function is slowest":                 "failures",
		"shedule timzone":                           "schedules",
		"webhok signature":                          "webhooks",
		"retires with backof":                       "retries",
		"kuberentes":                                "kubernetes",
		"my job is stuck":                           "troubleshooting",
		"get a text when something breaks":          "notifications",
		"forgot my password":                        "authentication",
		"install pandas":                            "packages",
		"stop two copies running at the same time":  "missed-runs",
		"manager must sign off":                     "approvals",
		"upload spreadsheet of reminders":           "scheduled-items",
		"move to a new server":                      "backup",
		"where are my print statements":             "functions",
		"script takes too long and gets killed":     "retries",
		"add a colleague":                           "authentication",
		"don't run on christmas":                    "holidays",
		"who deleted my schedule":                   "audit-log",
		"customer was charged twice":                "idempotency",
		"undo my code change":                       "functions",
	} {
		if found := firstThree(t, loaded, query); !slices.Contains(found, name) {
			t.Errorf("%q finds %q first, want %s among them", query, found, name)
		}
	}
}

func TestTheTitleOfAGuideFindsItFirst(t *testing.T) {
	loaded := load(t)
	for _, page := range pages(t, "*.md") {
		found := firstThree(t, loaded, page.Title)
		if page.Name != search.Contents && slices.Index(found, page.Name) != 0 {
			t.Errorf("%q finds %q, want %s first", page.Title, found, page.Name)
		}
	}
}

func TestTheNameAndTitleOfAFormerPageFindItsTextFirst(t *testing.T) {
	loaded := load(t)
	for query, name := range map[string]string{
		"migrate-from-celery":               "celery",
		"Celery on Belfry":                  "celery",
		"django-tasks":                      "django",
		"Django's task framework":           "django",
		"Django in stored functions":        "django",
		"variables":                         "secrets",
		"Secrets and environment variables": "secrets",
		"Workflow examples":                 "recipes",
		"Scheduling recipes":                "recipes",
	} {
		if found := firstThree(t, loaded, query); slices.Index(found, name) != 0 {
			t.Errorf("%q finds %q, want %s first", query, found, name)
		}
	}
}

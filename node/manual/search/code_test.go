package search_test

import (
	"strings"
	"testing"
)

func TestCodeIsHighlighted(t *testing.T) {
	short := strings.NewReplacer(`<span class="`, "[", `">`, " ", "</span>", "]", "&#39;", "'", "&#34;", `"`)

	for _, c := range []struct{ language, code, want string }{
		{"python", `if n2 < 3: f("# in")  # it's "if"`, `[keyword if] n2 &lt; [number 3]: f([string "# in"])  [comment # it's "if"]` + "\n"},
		{"sh", `belfry docs a-b.md#c --in '<b> --x'`, "belfry docs a-b.md#c [keyword --in] [string '&lt;b&gt; --x']\n"},
		{"console", "$ a \\\n  -b\n<5 $ --c", "[prompt $ ][command a \\\n  [keyword -b]\n][output &lt;5 $ --c\n]"},
		{"toml", "[a]\nb = 'c'", "[keyword [a]]\n[keyword b] = [string 'c']\n"},
		{"text", "if <b>", "if &lt;b&gt;\n"},
	} {
		page := load(t, map[string]string{"a": "```" + c.language + "\n" + c.code + "\n```"}).Page("a")

		var rendered strings.Builder
		if err := page.WriteHTML(&rendered, nil); err != nil {
			t.Fatal(err)
		}

		_, rest, _ := strings.Cut(rendered.String(), `<pre tabindex="0"><code>`)
		code, _, _ := strings.Cut(rest, "</code>")
		if got := short.Replace(code); got != c.want {
			t.Errorf("%s is marked as %q, want %q", c.language, got, c.want)
		}
	}
}

package script

import (
	"regexp"
	"slices"
	"strings"
)

// indexURL matches the scheme, the host and the path of an index. A user and a password must stay out of locks and messages.
var indexURL = regexp.MustCompile(`^(https?://)(?:[^/]*@)?([^/@?#\s]+)([^@?#\s]*?)/*$`)

// addSource reads a key of tool.uv that says where packages come from. uv add writes its index into the block, and that is often
// the index of the executors. So an index becomes an option, which an executor compares with its own.
func (t *Tools) addSource(uv map[string]any, key string) {
	if key == "sources" && namesOnlyIndexes(uv) {
		return
	}

	for _, entry := range listOf(uv[key]) {
		part := indexURL.FindStringSubmatch(addressOf(entry))
		if part == nil || !isOneOf("index index-url extra-index-url", key) {
			t.Sources = append(t.Sources, "tool.uv."+key)
			return
		}
		t.addOption("index", part[1]+strings.ToLower(part[2])+part[3])
	}
}

// addressOf returns the URL of an index, which is a string or a table. It is "" for a table with keys that Belfry would ignore.
func addressOf(index any) string {
	if table, ok := index.(map[string]any); ok {
		for key := range table {
			if !isOneOf("name url default explicit authenticate publish-url", key) {
				return ""
			}
		}
		index = table["url"]
	}

	address, _ := index.(string)
	return address
}

// namesOnlyIndexes says that each entry of tool.uv.sources refers to an entry of tool.uv.index.
func namesOnlyIndexes(uv map[string]any) bool {
	var names []string
	for _, index := range listOf(uv["index"]) {
		names = append(names, stringAt(index, "name"))
	}

	sources, isTable := uv["sources"].(map[string]any)
	for _, ofPackage := range sources {
		for _, source := range listOf(ofPackage) {
			if name := stringAt(source, "index"); name == "" || !slices.Contains(names, name) {
				return false
			}
		}
	}
	return isTable
}

func stringAt(value any, key string) string {
	table, _ := value.(map[string]any)
	text, _ := table[key].(string)
	return text
}

func listOf(value any) []any {
	if list, ok := value.([]any); ok {
		return list
	}
	return []any{value}
}

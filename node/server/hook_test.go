package server

import (
	"bytes"
	"context"
	"encoding/json/v2"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// askAsVendor sends a request without a login, as it arrives through a tunnel.
func askAsVendor(t *testing.T, method, url, body string) (status int, answer string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Host = "tunnel.example.com"
	r.Header = http.Header{"Origin": {"https://vendor.example.com"}, "X-Event": {"push"}, "Authorization": {"Basic cHJveHk6cHJveHk="}}
	reply, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer reply.Body.Close()
	raw, err := io.ReadAll(reply.Body)
	if err != nil {
		t.Fatal(err)
	}
	return reply.StatusCode, string(raw)
}

// A hook answers over HTTP without a login and under any host name. Its token is in no answer, log line, metric or file.
func TestAHookTakesDeliveriesAndItsTokenIsNowhere(t *testing.T) {
	dir := t.TempDir()
	logFile, err := os.Create(filepath.Join(dir, "node.log"))
	if err != nil {
		t.Fatal(err)
	}
	defer logFile.Close()
	n, err := New(Config{
		DataDir: filepath.Join(dir, "data"), NATSAddr: "127.0.0.1:0", HTTPAddr: "127.0.0.1:0", RaftAddr: "127.0.0.1:0", NoExec: true, Login: true,
		Logger: slog.New(slog.NewTextHandler(logFile, &slog.HandlerOptions{Level: slog.LevelDebug})), FunctionSecrets: map[string]string{"GITHUB": "s3cret"},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.Stop(context.Background()) }()
	if err := n.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	ask := func(verb, body string) (made api.Hook) {
		if answer, _, err := n.service.Ask(t.Context(), verb, api.Admin, "", []byte(body)); err != nil || json.Unmarshal(answer, &made) != nil {
			t.Fatal(verb, err)
		}
		return made
	}
	ask("automation.create", `{"name":"waits","steps":[{"name":"a","wait":{"for":"1d"}}]}`)
	ask("rule.create", `{"name":"push","subject":"git.push","automation":"waits","after":"1d"}`)
	url := ask("hook.create", `{"name":"git","subject":"git","subject_from":"header.X-Event"}`).URL
	random := url[strings.LastIndex(url, "_")+1:]
	for _, c := range []struct {
		change, method, url, body string
		status                    int
	}{
		{"", "POST", url + "?from=vendor", `{"a":1}`, 200},
		{"", "POST", url + "A", "", 404},
		{"", "POST", strings.Replace(url, "hok_", "", 1), "", 404},
		{"", "PUT", url, "", 405},
		{"", "POST", url, "{" + strings.Repeat(" ", api.HookBatchBytesMax) + "}", 413},
		{`"id_from":"header.X-Missing"`, "POST", url, "", 400},
		{`"signature":"github","secret":"GITHUB"`, "POST", url, "", 401},
		{`"secret":"MISSING"`, "POST", url, "", 503},
	} {
		if c.change != "" {
			ask("hook.update", `{"id":"git",`+c.change+`}`)
		}
		if status, answer := askAsVendor(t, c.method, c.url, c.body); status != c.status || strings.Contains(answer, random) {
			t.Errorf("%s %s after %s: got %d %s, want %d", c.method, c.url, c.change, status, answer, c.status)
		}
	}
	families, _ := n.metrics.Gather()
	for _, family := range families {
		if strings.Contains(family.String(), random) {
			t.Errorf("the metric %s has the token", family.GetName())
		}
	}
	_ = n.Stop(t.Context())
	var all []byte
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		content, _ := os.ReadFile(path) // a directory has none
		all = append(all, content...)
		return nil
	})
	for text, want := range map[string]bool{random: false, "s3cret": false, api.HashToken(random): true, "secret_name=MISSING": true, "refused a caller": true} {
		if bytes.Contains(all, []byte(text)) != want {
			t.Errorf("the node's files and log have %s: got %v", text, !want)
		}
	}
}

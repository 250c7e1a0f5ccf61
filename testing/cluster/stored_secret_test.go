package cluster_test

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/unpack"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// Both values begin with vaultMarker, which is what tests search for.
const (
	vaultMarker = "Zq7Xv4Kp9Wm2"
	vaultFirst  = vaultMarker + `-first "é"`
	vaultSecond = vaultMarker + "-second"
)

// vaultCode reads its secret at import. It returns a hash of it, or lets it out in one way.
const vaultCode = `import base64, hashlib, os, valstorm
KEY = os.environ["API_KEY"]
def execute(current_user, how="", **kwargs):
    print(KEY, base64.b64encode(KEY.encode()))
    if how == "raise":
        raise ValueError(KEY)
    if how == "return":
        return {"n": 1, "header": "Bearer " + KEY}
    if how == "step":
        valstorm.step("load", lambda: [KEY])
    if how == "step name":
        valstorm.step(KEY, lambda: 1)
    if how == "schedule":
        valstorm.schedule("vault", after=3600, data={"key": KEY})
    if how == "call":
        valstorm.call("vault", {"key": KEY})
    return hashlib.sha256(KEY.encode()).hexdigest() + os.environ.get("OTHER_KEY", "")
`

// vault sends requests to a node, and fails the test if a response has a value.
type vault struct {
	t    *testing.T
	node *cluster.Process
}

// ask returns the response, or the code and the message of the error.
func (v vault) ask(operation string, fields map[string]any) string {
	v.t.Helper()
	entity, verb, _ := strings.Cut(operation, ".")

	raw, err := v.node.Client(api.Admin).Ask(wait.Context(v.t), entity, verb, fields)
	response := string(raw)
	if err != nil {
		response = fmt.Sprint(api.AsError(err).Code, ": ", err)
	}

	v.wantNoValue(operation, response)
	return response
}

func (v vault) wantNoValue(where, text string) {
	v.t.Helper()
	if strings.Contains(text, vaultMarker) || strings.Contains(text, base64.StdEncoding.EncodeToString([]byte(vaultMarker))) {
		v.t.Errorf("%s has the value of a secret", where)
	}
}

func (v vault) want(got, want string) {
	v.t.Helper()
	if !strings.Contains(got, want) {
		v.t.Errorf("got %s\nwant %s in it", got, want)
	}
}

func (v vault) set(name, value string) string {
	v.t.Helper()
	return v.ask("secret.set", map[string]any{"name": name, "value": value})
}

func (v vault) run(how string) string {
	v.t.Helper()
	return v.ask("function.run", map[string]any{"id": "vault", "wait": "1m", "data": map[string]string{"how": how}})
}

func (v vault) wantValue(value string) {
	v.t.Helper()
	v.want(v.run(""), fmt.Sprintf(`"result":"%x"`, sha256.Sum256([]byte(value))))
}

func (v vault) rotate(value string) {
	v.t.Helper()
	v.want(v.set("API_KEY", value), `"name":"API_KEY"`)
	v.wantValue(value)
}

// wantNoValueOnDisk searches the log and the files of the node, which has ended.
func (v vault) wantNoValueOnDisk() {
	v.t.Helper()
	v.wantNoValue("the log", v.node.Stderr())

	seesEvents := false
	err := filepath.WalkDir(v.node.Dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			_, plain := unpack.File(v.t, path, must[[]byte](v.t)(os.ReadFile(path)))
			content := string(plain)
			v.wantNoValue(path, content)
			seesEvents = seesEvents || strings.Contains(content, "belfry.secret.created")
		}
		return err
	})
	if err != nil || !seesEvents {
		v.t.Errorf("the search has not seen the events: %v", err)
	}
}

func (v vault) copyKeyTo(dir string) {
	v.t.Helper()
	key := must[[]byte](v.t)(os.ReadFile(filepath.Join(v.node.Dir, "secrets.key")))
	if err := os.WriteFile(filepath.Join(dir, "secrets.key"), key, 0o600); err != nil {
		v.t.Fatal(err)
	}
}

// startVault starts a single node with the function vault and its secret.
func startVault(t *testing.T, args ...string) vault {
	v := vault{t, cluster.New(t, args...)}
	v.node.Start()

	v.want(v.ask("function.create", map[string]any{"name": "vault", "code": vaultCode, "env": []string{"API_KEY"}}), `"version":1`)
	v.rotate(vaultFirst)
	return v
}

func TestNoStoredSecretIsWrittenAnywhere(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	v := startVault(t, "--log-level", "debug")
	v.want(v.ask("rule.create", map[string]any{"name": "watch", "subject": "belfry.feed.secret.>", "function": "vault", "after": "1h"}), `"active":true`)
	v.want(v.set("OTHER_KEY", vaultSecond), `"name":"OTHER_KEY"`)

	for how, want := range map[string]string{
		"raise": `"message":"***"`, "return": `"result":{"n":1,"header":"Bearer ***"}`,
		"step": `"result":["***"]`, "step name": "SecretInData", "schedule": `"status":"Completed"`, "call": `"status":"Completed"`,
	} {
		v.want(v.run(how), want)
	}
	v.wantValue(vaultFirst) // it leaves a warm worker
	v.rotate(vaultSecond)

	v.want(v.set(vaultFirst, "API_KEY"), "invalid")
	v.want(v.set("API_KEY", vaultFirst+"\x00"), "invalid")
	v.want(v.ask("secret.set", map[string]any{vaultFirst: 1}), "invalid")
	v.want(v.ask("audit.events", map[string]any{"limit": 1000}), "ciphertext")
	v.want(v.ask("item.list", nil), "belfry.secret.updated")
	v.want(v.ask("audit.verify", map[string]any{"wait": "1m"}), `"violations":[]`)
	for _, operation := range api.Operations() {
		if operation.Has(api.TraitRead) {
			v.ask(operation.Name, nil)
		}
	}

	file := filepath.Join(t.TempDir(), "belfry.tar")
	_, notes, _ := v.node.Belfry("backup", file)
	v.want(notes, "secrets.key")

	saved := string(unpack.Backup(t, file))
	v.wantNoValue("the backup", saved)
	if !strings.Contains(saved, "belfry.secret.created") || strings.Contains(saved, "belfry-secrets-key") {
		t.Error("the backup has no readable events, or has the key")
	}

	v.node.Kill()
	v.wantNoValueOnDisk()
}

func TestARestoreListsTheSecretsToSetAgain(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	old := startVault(t)
	file := filepath.Join(t.TempDir(), "belfry.tar")
	mustRun(t, old.node, "backup", file)
	old.node.Kill()

	v := vault{t, cluster.New(t)}
	_, notes, _ := v.node.Belfry("restore", file, "--data", v.node.Dir)
	v.want(notes, "API_KEY")

	v.node.Start()
	v.want(v.ask("secret.list", nil), `"unreadable":true`)
	v.want(v.ask("run.failures", nil), `"kind":"unreadable"`)
	v.want(v.ask("cluster.status", nil), "cannot decrypt 1 of 1 secrets")

	v.ask("cluster.resume", map[string]any{"overdue": "run"})
	v.ask("function.run", map[string]any{"id": "vault"})
	v.want(v.ask("run.list", nil), `"reason":"secrets_key"`)

	v.rotate(vaultSecond)
	wait.Until(t, "the run that has waited completes, too", func() bool {
		return strings.Count(v.ask("run.list", nil), `"status":"Completed"`) == 3
	})
	v.want(v.ask("run.failures", nil), `"attention":[]`)

	withKey := t.TempDir()
	old.copyKeyTo(withKey)
	if _, notes, status := v.node.Belfry("restore", file, "--data", withKey); status != 0 || strings.Contains(notes, "API_KEY") {
		t.Errorf("a restore beside the key ends with %d: %s", status, notes)
	}
}

func TestSecretsGrowIntoACluster(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	single := startVault(t)
	if err := single.node.Stop(); err != nil {
		t.Fatal(err)
	}

	m := cluster.NewMembers(t, 3)
	m.Nodes[0].InitFrom(single.node)
	m.Start()
	must[os.FileInfo](t)(os.Stat(filepath.Join(single.node.Dir, "before-cluster", "secrets.key")))

	v := vault{t, m.Nodes[2]}
	single.copyKeyTo(m.Nodes[1].Dir)
	wait.Until(t, "the status names the member without a key", func() bool {
		return strings.Contains(v.ask("cluster.status", nil), "node n3 cannot decrypt")
	})
	v.want(v.set("API_KEY", vaultFirst), "at node n3, secrets.key is missing")
	_, notes, _ := v.node.Belfry("cluster", "join")
	v.want(notes, "secrets.key")

	single.copyKeyTo(v.node.Dir)
	v.wantValue(vaultFirst)
	for _, p := range m.Nodes {
		vault{t, p}.rotate(vaultSecond + p.Name)
	}

	follower := v
	if strings.Contains(v.ask("cluster.status", nil), `"name":"n3","role":"leader"`) {
		follower.node = m.Nodes[1]
	}
	follower.losesKeyFile(vaultSecond + v.node.Name)

	m.Nodes[0].Kill()
	wait.Until(t, "the other members take a value", func() bool { return strings.HasPrefix(v.set("API_KEY", vaultFirst), "{") })
	v.wantValue(vaultFirst)

	for _, p := range m.Nodes {
		p.Kill()
		vault{t, p}.wantNoValueOnDisk()
	}
}

package cluster_test

import (
	"encoding/json/v2"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// shopPrograms are the commands of other-services.md in one language.
type shopPrograms struct {
	enqueue       func(orders ...int) string
	serve, follow string
	model         string // the file of the read model
	history       string // prints its rows as JSON
}

// historyRow is a row of the read model.
type historyRow struct {
	Place   string `json:"place"`
	Key     string `json:"key"`
	Status  string `json:"status"`
	Invoice string `json:"invoice"`
}

func TestANodeServiceFollowsItsGuideThroughAFailover(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := openShop(t)
	s.installPackages()

	s.play(shopPrograms{
		enqueue: func(orders ...int) string {
			return s.inline("node enqueue.mjs ") + strings.Trim(fmt.Sprint(orders), "[]")
		},
		serve: s.inline("node serve.mjs"), follow: s.inline("node follow.mjs"), model: "shop.db",
		history: `node -p 'JSON.stringify(new (require("node:sqlite").DatabaseSync)("shop.db", {readOnly: true, timeout: 5000}).prepare("SELECT * FROM history").all())'`,
	})

	if out, _ := s.enter(s.terminal, `belfry function run invoice --data '{"order": 0}' --wait`); !strings.Contains(out, "answered 422: no such order") {
		t.Errorf("a job that the service refuses ends with %s", out)
	}
}

func TestTheNATSCommandFollowsItsGuideThroughAFailover(t *testing.T) {
	program := os.Getenv("NATS_CLI")
	if program == "" {
		t.Skip("make natscli builds the nats command, and runs this test")
	}
	s := openShop(t)
	s.run(fmt.Sprintf(`export PATH=%q:$PATH XDG_CONFIG_HOME=$PWD`, filepath.Dir(program)))

	s.play(shopPrograms{
		enqueue: func(orders ...int) string {
			var commands []string
			for _, order := range orders {
				commands = append(commands, strings.ReplaceAll(s.block("bash ask.sh item.create"), "1", fmt.Sprint(order)))
			}
			return strings.Join(commands, "")
		},
		serve: s.block("nats reply"), follow: s.inline("bash follow.sh"), model: "shop.json", history: "jq .history shop.json",
	})
}

// shopService is the service of the guide, beside three nodes with authentication and its own NATS server.
type shopService struct {
	*serviceAuthor
	members *cluster.Members
	nats    *server.Server
	token   string // of the superuser
}

func openShop(t *testing.T) *shopService {
	t.Helper()
	m := cluster.NewMembers(t, 3)
	m.WriteNewKey()
	key, err := exec.Command(cluster.Binary(t), "cluster", "key", "--secrets").Output()
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range m.Nodes {
		if err := os.WriteFile(filepath.Join(p.Dir, "secrets.key"), key, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	m.Start()

	s := &shopService{members: m, nats: natstest.Start(t, server.Options{}), token: m.Nodes[0].Token("admin")}
	addresses := strings.NewReplacer("nats://n1:4222,nats://n2:4222,nats://n3:4222", m.URL(), "nats://shop:4222", s.nats.ClientURL())
	s.serviceAuthor = newServiceAuthor(t, m.Nodes[0], addresses.Replace(examples.Page(t, "other-services.md")))
	s.env = []string{"BELFRY_TOKEN=" + s.token}

	s.run(s.block("export BELFRY_NATS"))
	s.run(s.block("user token create"))

	// The read model must not get the outcome of another function.
	s.run(`echo 'def execute(current_user, **data): pass' | belfry function create --name other --file - && belfry function run other --wait`)
	return s
}

func (s *shopService) play(programs shopPrograms) {
	t := s.t
	t.Helper()
	rows := func() (history []historyRow) {
		out, _ := s.shell(programs.history).Output()
		_ = json.Unmarshal(out, &history) // the model may not exist yet
		return history
	}
	awaitRows := func(count int) {
		wait.Until(t, fmt.Sprint("the read model has ", count, " rows"), func() bool { return len(rows()) >= count })
	}

	// 1. Jobs run, and their outcomes arrive.
	s.start(programs.serve)
	wait.Until(t, "the service listens", func() bool { return s.nats.GlobalAccount().SubscriptionInterest("shop.invoice") })
	killFollower := s.start(programs.follow)
	s.run(programs.enqueue(1, 2, 3))
	awaitRows(3)

	// 2. The leader dies while the follower waits. The next jobs are sent during the election.
	status, err := s.admin(s.members.Nodes[0]).ClusterStatus(wait.Context(t))
	if err != nil {
		t.Fatal(err)
	}
	leader := slices.IndexFunc(s.members.Nodes, func(p *cluster.Process) bool { return p.Name == status.Leader })
	s.run(programs.enqueue(4, 5, 6))
	s.members.Nodes[leader].Kill()
	s.run(programs.enqueue(7, 8, 9))
	awaitRows(9)

	// 3. The follower crashes, and continues from its position.
	killFollower()
	s.run(programs.enqueue(10, 11, 12))
	killFollower = s.start(programs.follow)
	awaitRows(12)

	want := s.outcomesAt(s.members.Nodes[(leader+1)%3], 12)
	if got := rows(); !slices.Equal(got, want) {
		t.Errorf("the read model has\n%v\nbut the log has\n%v", got, want)
	}

	// 4. A new read model is the same.
	killFollower()
	s.run("rm " + programs.model + "*")
	s.start(programs.follow)
	awaitRows(12)
	if got := rows(); !slices.Equal(got, want) {
		t.Errorf("the rebuilt read model has\n%v\nbut the log has\n%v", got, want)
	}
}

func (s *shopService) admin(p *cluster.Process) *client.Client {
	return client.New(p.ConnWith(s.token), "admin")
}

// outcomesAt reads the log without the guide's filter, and checks that it has one completed job for each order.
func (s *shopService) outcomesAt(p *cluster.Process, orders int) (rows []historyRow) {
	t := s.t
	t.Helper()
	raw, err := s.admin(p).Ask(wait.Context(t), "audit", "events", api.AuditEvents{Verbs: []string{"completed"}, Strong: true})
	if err != nil {
		t.Fatal(err)
	}

	var page struct {
		Events []struct {
			Place string `json:"place"`
			Key   string `json:"key"`
		} `json:"events"`
	}
	if err := json.Unmarshal(raw, &page); err != nil {
		t.Fatal(err)
	}

	keys := map[string]bool{}
	for _, event := range page.Events {
		if order, isOrder := strings.CutPrefix(event.Key, "order/"); isOrder {
			rows = append(rows, historyRow{Place: event.Place, Key: event.Key, Status: "completed", Invoice: "INV-" + order})
			keys[event.Key] = true
		}
	}
	if len(rows) != orders || len(keys) != orders {
		t.Fatalf("the log has these outcomes of %d orders: %v", orders, rows)
	}
	return rows
}

package libraries_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/wait"
)

// faultyShop is the application in testdata/outbox_faults.
type faultyShop struct {
	*celeryApp
	db      *postgres
	written int
}

// write runs 400 transactions, and rolls a fifth back.
func (s *faultyShop) write(holdRelays bool) {
	s.t.Helper()
	s.python(fmt.Sprintf("shop.write(%d, 400, '%t' == 'true')", s.written, holdRelays))
	s.written += 400
}

func (s *faultyShop) awaitRelayed() {
	s.t.Helper()
	wait.Until(s.t, "the outbox is empty", func() bool { return s.db.query("shop", "select count(*) from belfry_outbox") == "0" })
}

// killRelayBeforeDelete kills a relay whose rows Belfry has stored. Their items with keys end first, so only the ids can
// prevent duplicates.
func (s *faultyShop) killRelayBeforeDelete(meanwhile func()) {
	s.t.Helper()
	s.db.query("shop", "insert into gate default values")
	s.write(true)

	pid := 0
	wait.Until(s.t, "a relay has sent its rows", func() bool {
		pid, _ = strconv.Atoi(s.db.query("shop", "select application_name from pg_stat_activity where wait_event = 'PgSleep'"))
		return pid > 0
	})
	must(s.t, syscall.Kill(pid, syscall.SIGKILL))

	s.types(`belfry api item.cancel_many '{"key": "*"}'`)
	meanwhile()
	s.db.query("shop", "delete from gate")
	s.awaitRelayed()
}

func TestExactlyTheCommittedJobsExistAfterFaults(t *testing.T) {
	begin(t)
	s := &faultyShop{db: startPostgres(t), celeryApp: newCeleryApp(t, interpreter(t), "testdata/outbox_faults")}
	s.env = append(s.env, "DATABASE_URL="+s.db.database("shop"))
	s.python("shop.migrate()")
	s.start()
	s.apply()

	s.killRelayBeforeDelete(func() {}) // the only relay, so it must start again

	second := fmt.Sprintf("belfry exec --name second --app shop --nats %s --data %q --python %q", s.node.URL, s.node.Dir, s.interpreter)
	serve(t, s.server(second), s.node.HTTP, os.Kill)
	wait.Until(t, "two relays are connected", func() bool {
		return s.db.query("shop", "select count(*) from pg_stat_activity where application_name ~ '^[0-9]+$'") == "2"
	})

	s.killRelayBeforeDelete(func() {
		s.kill()
		s.write(false)
		s.start()
	})

	s.killRelayBeforeDelete(func() {
		s.db.stop()
		s.db.start()
	})

	s.types("belfry cluster reload")
	s.write(false)
	s.awaitRelayed()

	if got, want := s.python("shop.verify()"), "1600 committed, 0 other items"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	s.types("belfry audit verify")
}

func TestTheOutboxWorksWithEachDriver(t *testing.T) {
	begin(t)
	db := startPostgres(t)
	for _, name := range []string{"django", "engine", "asyncpg_engine", "psycopg_engine", "pooled"} {
		db.database(name)
	}

	a := newCeleryApp(t, interpreter(t), "testdata/outbox_drivers")
	a.env = append(a.env, "POSTGRES="+net.JoinHostPort(db.host, db.port), "PGBOUNCER="+startPgBouncer(t, db))
	a.start()
	a.apply()
	a.python("import scenes, unittest; unittest.main('setups')")
	a.types("belfry audit verify")

	playAlembicGuide(t, a, db)
}

// startPgBouncer returns the address of a pooler that forgets all state of a session after each transaction.
func startPgBouncer(t *testing.T, db *postgres) string {
	t.Helper()
	address := port.Free(t, 1)[0]
	host, number, _ := net.SplitHostPort(address)

	settings := filepath.Join(db.dir, "pgbouncer.ini")
	must(t, os.WriteFile(settings, fmt.Appendf(nil, `[databases]
* = host=%s port=%s user=shop
[pgbouncer]
listen_addr = %s
listen_port = %s
unix_socket_dir =
auth_type = any
pool_mode = transaction
server_reset_query_always = 1
`, db.host, db.port, host, number), 0o644))

	inDebian, _ := filepath.Glob("/usr/sbin/pgbouncer")
	cmd := exec.Command(program(t, append(inDebian, "pgbouncer")[0], "install PgBouncer"), settings)
	cmd.SysProcAttr = db.command("postgres").SysProcAttr // it refuses root, too
	serve(t, cmd, address, os.Kill)
	return address
}

package libraries_test

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/wait"
)

// program returns the absolute path of a program that the test needs.
func program(t *testing.T, name, remedy string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		cluster.Missing(t, fmt.Errorf("%w: %s", err, remedy))
	}

	path, err = filepath.Abs(path)
	must(t, err)
	return path
}

// output runs a command that must succeed.
func output(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return strings.TrimSpace(string(out))
}

// serve starts a server, and waits until it listens. The end of the test stops it too.
func serve(t *testing.T, cmd *exec.Cmd, address string, stopSignal os.Signal) (stop func()) {
	t.Helper()
	log := new(logged.Log)
	cmd.Stdout = log
	cmd.Stderr = log
	must(t, cmd.Start())

	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(stopSignal)
		<-ended
	})
	t.Cleanup(stop)

	wait.Until(t, cmd.String()+" listens", func() bool {
		if len(ended) > 0 {
			t.Fatalf("%s has ended: %s", cmd, log)
		}
		conn, err := net.Dial("tcp", address)
		if err == nil {
			conn.Close()
		}
		return err == nil
	})
	return stop
}

// postgres is a PostgreSQL server of one test.
type postgres struct {
	t          *testing.T
	bin, dir   string
	host, port string
	stop       func()
}

// nobody runs PostgreSQL in place of root, whom it refuses.
const nobody = 65534

func startPostgres(t *testing.T) *postgres {
	t.Helper()
	inDebian, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	initdb := program(t, append(inDebian, "initdb")[0], "install PostgreSQL")

	dir, err := os.MkdirTemp("", "belfry-postgres") // other users cannot enter t.TempDir
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	if os.Getuid() == 0 {
		must(t, os.Chown(dir, nobody, nobody))
	}

	p := &postgres{t: t, bin: filepath.Dir(initdb), dir: dir}
	p.host, p.port, _ = net.SplitHostPort(port.Free(t, 1)[0])
	output(t, p.command("initdb", "--no-sync", "--auth=trust", "--username=shop", "--encoding=UTF8"))
	p.start()
	return p
}

func (p *postgres) command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(p.bin, name), args...)
	cmd.Dir = p.dir
	cmd.Env = []string{"PGDATA=" + p.dir, "PGHOST=" + p.host, "PGPORT=" + p.port, "PGUSER=shop"}
	if os.Getuid() == 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	}
	return cmd
}

func (p *postgres) start() {
	p.t.Helper()
	server := p.command("postgres", "-h", p.host, "--fsync=off", "--unix_socket_directories=")
	p.stop = serve(p.t, server, net.JoinHostPort(p.host, p.port), os.Interrupt)
	wait.Until(p.t, "PostgreSQL is ready", func() bool { return p.command("pg_isready").Run() == nil })
}

func (p *postgres) query(database, sql string) string {
	p.t.Helper()
	return output(p.t, p.command("psql", "-XAt", "-d", database, "-c", sql))
}

// database creates a database with the table of the jobs, and returns its URL.
func (p *postgres) database(name string) string {
	p.t.Helper()
	p.query("postgres", "create database "+name)
	p.query(name, "create table orders (library text, n int)")
	return "postgresql://shop@" + net.JoinHostPort(p.host, p.port) + "/" + name
}

// startRedis returns the URL of a new Redis server.
func startRedis(t *testing.T) string {
	t.Helper()
	address := port.Free(t, 1)[0]
	host, number, _ := net.SplitHostPort(address)

	redis := program(t, "redis-server", "install Redis")
	serve(t, exec.Command(redis, "--bind", host, "--port", number, "--dir", t.TempDir()), address, os.Kill)
	return "redis://" + address
}

// vendors has the addresses of the mocks in testdata/vendors.py.
type vendors struct{ http, grpc string }

func startVendors(t *testing.T) vendors {
	t.Helper()
	addresses := port.Free(t, 2)
	v := vendors{http: addresses[0], grpc: addresses[1]}
	serve(t, exec.Command(interpreter(t), "testdata/vendors.py", v.http, v.grpc), v.http, os.Kill)
	return v
}

// variables point the libraries to the mocks.
func (v vendors) variables() map[string]string {
	return map[string]string{
		"API_URL":                     "http://" + v.http,
		"AWS_EC2_METADATA_DISABLED":   "true",
		"GRPC_ADDRESS":                v.grpc,
		"OTEL_EXPORTER_OTLP_ENDPOINT": "http://" + v.http,
		"SENTRY_DSN":                  "http://key@" + v.http + "/1",
	}
}

// expect waits for Sentry events and spans. Each must arrive once, in any order.
func (v vendors) expect(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for end := time.Now().Add(wait.Timeout); len(got) < len(want) && time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		response, err := http.Get("http://" + v.http + "/received")
		must(t, err)
		must(t, json.NewDecoder(response.Body).Decode(&got))
		response.Body.Close()
	}

	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Fatalf("the mocks have received %q, want %q", got, want)
	}
}

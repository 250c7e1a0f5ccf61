package kubernetes_test

import (
	"bufio"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

const (
	// imageUser is the user and the group of the image.
	imageUser = 10001
	// waitMax bounds each wait. A busy machine is slow.
	waitMax   = 3 * time.Minute
	waitPause = 200 * time.Millisecond
)

// imageEnv has the variables of the Dockerfile.
var imageEnv = []string{"PATH=/opt:/usr/bin:/usr/sbin", "HOME=/data", "CACHE_DIRECTORY=/var/cache/belfry"}

// makeBridge keeps a network whose bridge leads nowhere else.
const makeBridge = `ip link add hub up type bridge; ip addr add 10.0.0.254/24 dev hub; echo connected; exec cat`

// enterContainer connects new namespaces to the bridge, and makes $ROOT look like the image. The mounts of volumes follow.
const enterContainer = `ip link set lo up
ip link add eth0 up type veth peer name $LINK netns $HUB
ip addr add $IP/24 dev eth0
nsenter --net=$HUB ip link set $LINK up master hub
echo $NAME > /proc/sys/kernel/hostname
cd $ROOT
mkdir usr dev proc etc opt
touch etc/hosts opt/belfry
ln -s usr/bin usr/sbin usr/lib usr/lib64 .
mount -o bind,ro /usr usr
mount --rbind /dev dev
mount -t proc proc proc
mount -o bind,ro $HOSTS etc/hosts
mount -o bind,ro $PROGRAM opt/belfry
`

var build struct {
	once sync.Once
	dir  string
	err  error
}

func TestMain(m *testing.M) {
	m.Run()
	_ = os.RemoveAll(build.dir)
}

// program returns the belfry program. BELFRY_PROGRAM names one that is built already.
func program(t *testing.T) string {
	t.Helper()
	if built := os.Getenv("BELFRY_PROGRAM"); built != "" {
		return built
	}

	build.once.Do(func() {
		if build.dir, build.err = os.MkdirTemp("", "belfry-build"); build.err != nil {
			return
		}
		cmd := exec.Command("go", "build", "-C", "../../..", "-o", build.dir, "./cli/belfry")
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
		if out, err := cmd.CombinedOutput(); err != nil {
			build.err = fmt.Errorf("%w: %s", err, out)
		}
	})
	must(t, build.err)
	return filepath.Join(build.dir, "belfry")
}

// machine runs containers. Only the test's goroutine may use it.
type machine struct {
	t       *testing.T
	dir     string
	hub     string // the network namespace of the bridge
	started int    // containers so far; each has an IP address of its own
	hosts   string // the content of the hosts file
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	if testing.Short() {
		t.Skip("it runs real processes")
	}
	t.Parallel()

	cmd := exec.CommandContext(t.Context(), "unshare", "--net", "sh", "-ec", "ls /usr/bin/python3 /usr/bin/curl /usr/bin/setpriv >/dev/null; "+makeBridge)
	errs := new(strings.Builder)
	cmd.Stderr = errs
	_, err := cmd.StdinPipe()
	must(t, err)
	out, err := cmd.StdoutPipe()
	must(t, err)
	if cmd.Start() != nil || !bufio.NewScanner(out).Scan() {
		leaveOut := t.Skipf
		if os.Getenv("CI") != "" {
			leaveOut = t.Fatalf
		}
		leaveOut("this test needs root, network namespaces, curl and the system's python3 (%v): %s", cmd.Wait(), errs)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it

	m := &machine{t: t, dir: t.TempDir(), hub: fmt.Sprintf("/proc/%d/ns/net", cmd.Process.Pid)}
	m.publish(nil)
	m.makeDir("pids")
	return m
}

func (m *machine) makeDir(names ...string) string {
	m.t.Helper()
	dir := filepath.Join(m.dir, filepath.Join(names...))
	must(m.t, os.MkdirAll(dir, 0o755))
	return dir
}

// publish sets the names of each IP address. Go programs notice a change up to five seconds later, as with a DNS cache.
func (m *machine) publish(names map[string][]string) {
	hosts := "127.0.0.1 localhost\n"
	for _, ip := range slices.Sorted(maps.Keys(names)) {
		hosts += ip + " " + strings.Join(names[ip], " ") + "\n"
	}

	if hosts != m.hosts {
		m.hosts = hosts
		must(m.t, os.WriteFile(filepath.Join(m.dir, "hosts"), []byte(hosts), 0o644))
	}
}

type mount struct {
	from, to string
	readOnly bool
}

// container is the first process of its namespaces.
type container struct {
	name, ip string
	logFile  string
	cmd      *exec.Cmd
	ended    chan struct{}
}

func (m *machine) start(name string, line, env []string, mounts []mount) *container {
	m.t.Helper()
	m.started++
	id := strconv.Itoa(m.started)
	c := &container{name: name, ip: "10.0.0." + id, logFile: filepath.Join(m.dir, id+".log"), ended: make(chan struct{})}

	script := enterContainer
	for _, v := range mounts {
		options := "bind"
		if v.readOnly {
			options += ",ro"
		}
		script += fmt.Sprintf("mkdir -p .%[2]s; mount -o %[3]s '%[1]s' .%[2]s\n", v.from, v.to, options)
	}
	script += fmt.Sprintf(`exec chroot . setpriv --reuid %[1]d --regid %[1]d --clear-groups --no-new-privs --pdeathsig KILL env -i "$@"`, imageUser)

	log, err := os.Create(c.logFile)
	must(m.t, err)
	defer log.Close()

	c.cmd = exec.CommandContext(m.t.Context(), "sh", slices.Concat([]string{"-ec", script, "sh"}, imageEnv, env, line)...)
	c.cmd.Env = []string{
		"PATH=/usr/bin:/usr/sbin", "NAME=" + name, "IP=" + c.ip, "LINK=to" + id, "HUB=" + m.hub,
		"ROOT=" + m.makeDir("roots", id), "HOSTS=" + filepath.Join(m.dir, "hosts"), "PROGRAM=" + program(m.t),
	}
	c.cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWPID | syscall.CLONE_NEWUTS, Unshareflags: syscall.CLONE_NEWNS}
	c.cmd.Stdout = log
	c.cmd.Stderr = log
	must(m.t, c.cmd.Start())
	go func() {
		_ = c.cmd.Wait() // the tests look at ProcessState
		close(c.ended)
	}()

	m.t.Cleanup(func() {
		<-c.ended
		if m.t.Failed() {
			m.t.Logf("%s at %s logged:\n%s", name, c.ip, c.log())
		}
	})

	forExec := fmt.Sprintln(c.cmd.Process.Pid, strings.Join(slices.Concat(imageEnv, env), " "))
	must(m.t, os.WriteFile(filepath.Join(m.dir, "pids", name), []byte(forExec), 0o600))
	return c
}

func (c *container) log() string {
	content, _ := os.ReadFile(c.logFile)
	return string(content)
}

func (c *container) hasEnded() bool {
	select {
	case <-c.ended:
		return true
	default:
		return false
	}
}

// standIns are the commands of kubectl and docker that the tests need in a shell.
const standIns = `set -e
enter() {
	read -r pid env < "pids/$1"
	grep -q "^Uid:.10001" "/proc/$pid/status" || exit 1 # the container is still being prepared
	nsenter --target "$pid" --net --mount --uts --pid --root --wd -S 10001 -G 10001 env -i $env "${@:2}"
}
docker() { enter "${@:5}"; }
kubectl() {
	case "$1 $2" in
	"exec -i") enter "$3" "${@:5}" ;;
	"exec "*) enter "$2" "${@:4}" ;;
	"create secret") mkdir -p "secrets/$4"; find "$6" -maxdepth 1 -type f -exec cp {} "secrets/$4" \; ;;
	"delete secret") for secret in "${@:3}"; do rm -r "secrets/$secret"; done ;;
	"delete pvc") for claim in "${@:3}"; do rm -r "volumes/$claim"; done ;;
	*) exit 64 ;;
	esac
}
`

// shell runs a line in the operator's shell, and returns all that it has printed.
func (m *machine) shell(line string) (string, error) {
	cmd := exec.CommandContext(m.t.Context(), "bash", "-c", standIns+line)
	cmd.Dir = m.dir
	cmd.Env = []string{"HOME=" + m.dir, "PATH=" + filepath.Dir(program(m.t)) + ":/usr/bin:/usr/sbin"}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// until waits for a condition. The condition also returns what it has seen.
func (m *machine) until(what string, holds func() (bool, string)) {
	m.t.Helper()
	begun := time.Now()
	for {
		done, seen := holds()
		if done {
			m.t.Logf("%4.1f s: %s", time.Since(begun).Seconds(), what)
			return
		}
		if time.Since(begun) > waitMax {
			m.t.Fatalf("after %s it is not true that %s: %s", waitMax, what, seen)
		}
		time.Sleep(waitPause)
	}
}

// inGuide returns a command of the guide.
func inGuide(t *testing.T, line string) string {
	t.Helper()
	if !strings.Contains(readFile(t, "../../../node/manual/kubernetes.md"), "\n"+line+"\n") {
		t.Fatalf("the guide does not have the command %s", line)
	}
	return line
}

package bench

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/internal/slowdisk"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/port"
)

// etcdSystem is an etcd cluster with its default settings.
type etcdSystem struct {
	b       *testing.B
	disk    slowdisk.Disk
	members [members]etcdMember
}

type etcdMember struct {
	url     string // for clients
	command []string
	process *exec.Cmd
	log     logged.Log
}

func findEtcd(b *testing.B) (program string) {
	b.Helper()
	program, err := exec.LookPath("etcd")
	if err != nil {
		b.Fatal(`etcd is not on the PATH: run "make beside-etcd", which installs it in bin/bench`)
	}
	if err := slowdisk.Supported(); err != nil {
		b.Fatal(err)
	}

	version, err := exec.Command(program, "--version").Output()
	if err != nil {
		b.Fatalf("%s --version: %v", program, err)
	}
	first, _, _ := strings.Cut(string(version), "\n")
	fmt.Println(first)
	return program
}

func startEtcd(b *testing.B, program string) *etcdSystem {
	b.Helper()
	s := &etcdSystem{b: b}
	clients := port.Free(b, members)
	peers := port.Free(b, members)

	var initial []string
	for k, peer := range peers {
		initial = append(initial, fmt.Sprintf("e%d=http://%s", k, peer))
	}

	for k := range members {
		m := &s.members[k]
		m.url = "http://" + clients[k]
		m.command = []string{
			program, "--name", fmt.Sprint("e", k), "--data-dir", b.TempDir(), "--initial-cluster", strings.Join(initial, ","),
			"--listen-client-urls", m.url, "--advertise-client-urls", m.url,
			"--listen-peer-urls", "http://" + peers[k], "--initial-advertise-peer-urls", "http://" + peers[k],
		}

		s.restart(k)
		b.Cleanup(func() { s.kill(k) })
	}
	return s
}

func (s *etcdSystem) restart(member int) {
	m := &s.members[member]
	m.process = exec.Command(m.command[0], m.command[1:]...)
	m.process.Stderr = &m.log

	if err := s.disk.Start(m.process); err != nil {
		s.b.Fatal(err)
	}
}

func (s *etcdSystem) kill(member int) {
	m := &s.members[member]
	if m.process.Process == nil || m.process.ProcessState != nil {
		return
	}

	_ = m.process.Process.Kill() // it may have ended
	_ = m.process.Wait()         // a killed process returns an error
	if m.process.ProcessState.Exited() {
		s.b.Errorf("etcd has ended by itself: %s", &m.log)
	}
}

func (s *etcdSystem) pid(member int) int { return s.members[member].process.Process.Pid }

func (s *etcdSystem) setSyncDelay(delay time.Duration) { s.disk.SetDelay(delay) }

func (s *etcdSystem) write(member, id int, timeout time.Duration) error {
	body, err := json.Marshal(map[string][]byte{"key": fmt.Append(nil, id), "value": []byte(item(id, farAhead))})
	if err != nil {
		return err
	}

	_, err = postJSON(s.members[member].url+"/v3/kv/put", string(body), http.Header{}, timeout)
	return err
}

func (s *etcdSystem) leader() (member int, settled bool) {
	var ids, leaders []string
	for k := range members {
		var status struct {
			Header struct {
				MemberID string `json:"member_id"`
			}
			Leader string
		}

		body, err := postJSON(s.members[k].url+"/v3/maintenance/status", "{}", http.Header{}, tryFor)
		if err != nil || json.Unmarshal(body, &status) != nil {
			return 0, false
		}
		ids = append(ids, status.Header.MemberID)
		leaders = append(leaders, status.Leader)
	}

	member = slices.Index(ids, leaders[0])
	return member, member >= 0 && len(slices.Compact(leaders)) == 1
}

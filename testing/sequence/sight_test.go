package sequence_test

import (
	"encoding/json/v2"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// lookTimeout bounds one request to a node.
const lookTimeout = 10 * time.Second

// sight is what the operator sees of a node that it has started.
type sight struct {
	node   *node
	exited bool
	ready  bool
	// text is the last line of a node that has exited. Otherwise it has /readyz and the problems of the status.
	text   string
	status api.ClusterStatus
}

type sights []sight

func (o *operator) lookAtAll() (all sights) {
	for _, n := range o.members {
		if n.on {
			all = append(all, o.look(n))
		}
	}
	return all
}

func (o *operator) look(n *node) sight {
	if !n.Runs() {
		lines := strings.Split(strings.TrimSpace(n.Stderr()), "\n")
		return sight{node: n, exited: true, text: lines[len(lines)-1]}
	}
	s := sight{node: n}
	s.text, s.ready = request(http.MethodGet, "http://"+n.HTTP+"/readyz", "")
	if body, ok := request(http.MethodPost, "http://"+n.HTTP+"/api/cluster/status", "{}"); ok && json.Unmarshal([]byte(body), &s.status) == nil {
		for _, problem := range s.status.Problems {
			if !strings.Contains(s.text, problem) {
				s.text += "; " + problem
			}
		}
	}
	return s
}

// request returns the body of the answer or the error, and whether the request has succeeded.
func request(method, url, body string) (text string, ok bool) {
	req, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return err.Error(), false
	}
	req.Header.Set("Content-Type", "application/json")
	req.Close = true
	answer, err := (&http.Client{Timeout: lookTimeout}).Do(req)
	if err != nil {
		return err.Error(), false
	}
	defer answer.Body.Close()
	raw, err := io.ReadAll(answer.Body)
	return strings.TrimSpace(string(raw)), err == nil && answer.StatusCode == http.StatusOK
}

// areWell says that the cluster consists of exactly these nodes, and that none sees a problem or a change.
func (all sights) areWell() bool {
	for _, s := range all {
		if !s.ready || s.node.leaving || s.status.Partial || len(s.status.Problems) > 0 || len(s.status.Nodes) != len(all) || !all.hasVote(s.node.Name) {
			return false
		}
		if s.status.Stream.CurrentReplicas != s.status.Stream.Replicas {
			return false
		}
	}
	return len(all) > 0
}

// hasVote says that a node is ready, and that all ready nodes know it as a full member.
func (all sights) hasVote(name string) (ready bool) {
	for _, s := range all {
		if s.ready && !slices.ContainsFunc(s.status.Nodes, func(n api.NodeStatus) bool {
			return n.Name == name && n.Alive && (n.Role == api.RoleLeader || n.Role == api.RoleFollower)
		}) {
			return false
		}
		ready = ready || s.ready && s.node.Name == name
	}
	return ready
}

func (all sights) String() string {
	var text strings.Builder
	for _, s := range all {
		fmt.Fprintf(&text, "%s (exited %t, ready %t): %s\n", s.node, s.exited, s.ready, s.text)
		for _, n := range s.status.Nodes {
			fmt.Fprintf(&text, "\t%s %s alive=%t;", n.Name, n.Role, n.Alive)
		}
		fmt.Fprintf(&text, "\t%d of %d copies\n", s.status.Stream.CurrentReplicas, s.status.Stream.Replicas)
	}
	return text.String()
}

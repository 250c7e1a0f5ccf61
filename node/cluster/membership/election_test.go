package membership

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/belfryhq/belfry/node/clock"
)

func TestAVoteReachesAMemberThatHasRestarted(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3).withLongHeartbeat()
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	s.setLeader("n1")

	ask := func() error {
		sender := s.node("n2").raft.running.Load().transport.(raft.WithPreVote)
		request := &raft.RequestPreVoteRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("n2")}}
		return sender.RequestPreVote("n3", "n3", request, new(raft.RequestPreVoteResponse))
	}
	noError(t, ask()) // it leaves an idle connection

	s.kill("n3")
	s.start("n3")

	noError(t, ask())
}

// Releases up to 0.6.0 have stored terms in units of 750 ms. A smaller number would skip none.
func TestSkippedTermsStayAboveThoseOfEarlierReleases(t *testing.T) {
	s, err := openStore(Config{Name: "n1", Dir: t.TempDir()}.WithDefaults())
	noError(t, err)
	defer func() { noError(t, s.close()) }()
	noError(t, s.log.SetUint64([]byte(termKey), 1))
	earlier := uint64(time.Now().UnixMilli() / 750)

	noError(t, s.skipTerms(clock.RaftSilence))

	if term, _ := s.log.GetUint64([]byte(termKey)); term < earlier {
		t.Errorf("the term is %d, want at least %d", term, earlier)
	}
}

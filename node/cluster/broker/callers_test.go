package broker

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// service is like that of a node. It answers with the node's name.
type service struct {
	micro.Service
	requests atomic.Int64 // that it has received
}

func startService(t *testing.T, b *Broker) *service {
	t.Helper()
	name := b.cfg.Name
	conn := must(b.ServiceConn("api"))(t)
	s := &service{Service: must(micro.AddService(conn, micro.Config{Name: "belfry", Version: "1.0.0"}))(t)}
	answer := micro.HandlerFunc(func(r micro.Request) {
		s.requests.Add(1)
		_ = r.Respond([]byte(name))
	})
	for _, err := range []error{
		s.AddEndpoint("item-get", answer, micro.WithEndpointSubject("belfry.api.*.item.get")),
		s.AddEndpoint("item-get-local", answer, micro.WithEndpointSubject("belfry.api.*.item.get."+name), micro.WithEndpointQueueGroupDisabled()),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	flush(t, conn)
	return s
}

// countAnswers sends 60 requests, and returns how many of them each node answered.
func countAnswers(t *testing.T, conn *nats.Conn) map[string]int {
	t.Helper()
	by := map[string]int{}
	for range 60 {
		by[string(must(conn.Request("belfry.api.ada.item.get", nil, wait.Timeout))(t).Data)]++
	}
	return by
}

// The node that a caller is connected to answers its requests from ServeLocally until StopServing. Before and
// after, any node does.
func TestRequestsStayAtTheirNodeWhileItServes(t *testing.T) {
	brokers := threeBrokers(t, credential.Secret{})
	services := make([]*service, 3)
	for n, b := range brokers {
		services[n] = startService(t, b)
	}
	caller := anonymousConn(t, brokers[0])
	wait.Until(t, "n1 sends requests to all nodes", func() bool { return len(countAnswers(t, caller)) == 3 })
	if err := brokers[0].ServeLocally(); err != nil {
		t.Fatal(err)
	}
	before := services[0].requests.Load()
	if by := countAnswers(t, caller); len(by) != 1 || by["n1"] == 0 {
		t.Errorf("requests at n1: got answers of %v, want only n1", by)
	}
	if n := services[0].requests.Load() - before; n != 60 {
		t.Errorf("n1 received %d requests, want 60", n)
	}
	other := anonymousConn(t, brokers[1])
	wait.Until(t, "n2, which does not serve yet, sends requests to all nodes", func() bool { return len(countAnswers(t, other)) == 3 })

	// The end of another node changes nothing for n1.
	if err := services[1].Stop(); err != nil {
		t.Fatal(err)
	}
	brokers[1].Stop()
	if by := countAnswers(t, caller); len(by) != 1 || by["n1"] == 0 {
		t.Errorf("requests at n1 without n2: got answers of %v, want only n1", by)
	}

	brokers[0].StopServing()
	brokers[0].StopServing() // may be called twice
	if err := services[0].Stop(); err != nil {
		t.Fatal(err)
	}
	// A service that ends still answers what reaches it before the server knows.
	wait.Until(t, "only n3 answers requests at n1", func() bool {
		by := countAnswers(t, caller)
		return len(by) == 1 && by["n3"] == 60
	})
}

// No request is lost while a node begins and stops serving ten times.
func TestNoRequestIsLostWhileServingStops(t *testing.T) {
	setting.Long(t)
	brokers := threeBrokers(t, credential.Secret{})
	startService(t, brokers[1])
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 4)
	requestUntilAnswered(t, anonymousConn(t, brokers[0]), "belfry.api.ada.item.get")
	for range cap(ended) {
		caller := anonymousConn(t, brokers[0])
		go func() { ended <- requestUntilDone(ctx, caller) }()
	}
	for range 10 {
		s := startService(t, brokers[0])
		if err := brokers[0].ServeLocally(); err != nil {
			t.Fatal(err)
		}
		wait.Until(t, "n1 answers", func() bool { return s.requests.Load() > 20 || len(ended) > 0 })
		brokers[0].StopServing()
		if err := s.Stop(); err != nil {
			t.Fatal(err)
		}
	}
	cancel()
	for range cap(ended) {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}

// requestUntilDone sends one request after the other until ctx ends.
func requestUntilDone(ctx context.Context, conn *nats.Conn) error {
	for ctx.Err() == nil {
		if _, err := conn.Request("belfry.api.ada.item.get", nil, wait.Timeout); err != nil {
			return err
		}
	}
	return nil
}

// ServeLocally appends the node's name to a request. The request keeps its user.
func TestServeLocallyKeepsTheUserOfARequest(t *testing.T) {
	brokers := threeBrokers(t, credential.Secret{})
	messages := must(must(brokers[1].ServiceConn("api"))(t).SubscribeSync("belfry.api.>"))(t)
	if err := brokers[0].ServeLocally(); err != nil {
		t.Fatal(err)
	}
	caller := anonymousConn(t, brokers[0])
	publishUntilReceived(t, caller, "belfry.api.ada.item.get", messages)
	if m := must(messages.NextMsg(wait.Timeout))(t); m.Subject != "belfry.api.ada.item.get.n1" {
		t.Errorf("got subject %s, want belfry.api.ada.item.get.n1", m.Subject)
	}
	// Requests with a node name, and malformed ones, keep their subject.
	for _, subject := range []string{"belfry.api.ada.item.get.n2", "belfry.api.ada.item.get.n2.n3", "belfry.api.ada.item"} {
		if err := caller.Publish(subject, []byte("as said")); err != nil {
			t.Fatal(err)
		}
		for {
			if m := must(messages.NextMsg(wait.Timeout))(t); string(m.Data) == "as said" {
				if m.Subject != subject {
					t.Errorf("got subject %s, want %s", m.Subject, subject)
				}
				break
			}
		}
	}
	wantCallerRefusals(t, caller)
}

// A single node does not append its name to requests.
func TestASingleNodeKeepsTheSubjectOfARequest(t *testing.T) {
	b := start(t, nil)
	messages := must(must(b.ServiceConn("api"))(t).SubscribeSync("belfry.api.>"))(t)
	if err := b.ServeLocally(); err != nil {
		t.Fatal(err)
	}
	publishUntilReceived(t, must(b.CallerConn("caller"))(t), "belfry.api.ada.item.get", messages)
	if m := must(messages.NextMsg(wait.Timeout))(t); m.Subject != "belfry.api.ada.item.get" {
		t.Errorf("got subject %s, want belfry.api.ada.item.get", m.Subject)
	}
	b.StopServing()
}

// A node knows whether a caller still waits for an answer, even if the caller is connected to another node.
func TestNodesKnowWhetherACallerListens(t *testing.T) {
	brokers := threeBrokers(t, credential.Secret{})
	caller := anonymousConn(t, brokers[1])
	inbox := caller.NewRespInbox()
	must(caller.SubscribeSync(inbox))(t)
	flush(t, caller)
	for _, b := range brokers[:2] {
		wait.Until(t, "the node knows that the caller listens", func() bool { return b.HasListener(inbox) })
	}
	caller.Close()
	for _, b := range brokers[:2] {
		wait.Until(t, "the node knows that the caller no longer listens", func() bool { return !b.HasListener(inbox) })
	}
}

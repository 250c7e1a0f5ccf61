package service

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service/budget"
	"github.com/belfryhq/belfry/node/service/discovery"
	"github.com/belfryhq/belfry/node/service/login"
	"github.com/belfryhq/belfry/node/service/losses"
	"github.com/belfryhq/belfry/node/service/runfiles"
	"github.com/belfryhq/belfry/node/service/verify"
)

const (
	// requestsMax bounds concurrent requests: enough to fill commits, few enough for memory.
	requestsMax = 1024
	// deadline of a request.
	deadline = clock.RequestTimeout
	// drainEvery is the pause between two looks at the queues of a stopping node.
	drainEvery = 10 * time.Millisecond
)

// deadlineOf returns how long a request may take.
func deadlineOf(verb string) time.Duration {
	if operationOf(verb).Has(api.TraitDelivery) {
		return api.HookWait
	}
	return deadline
}

// Config configures a Service.
type Config struct {
	// Callers is the connection for requests of callers. Nothing else subscribes on it. Without
	// it, only Ask sends requests.
	Callers *nats.Conn
	Node    Nodes // sends requests to executors and other nodes
	// Prefix of all subjects. Defaults to wire.DefaultPrefix.
	Prefix wire.Prefix
	// Name is the name of this member; "" for a single node.
	Name string
	// Listen subscribes on the connection between nodes. It calls handle for one message at a
	// time, until stop. Required with Name.
	Listen    func(subject string, handle func(*nats.Msg)) (stop func(), err error)
	Scheduler *scheduler.Scheduler
	Log       eventlog.Log
	Version   string // a semantic version
	// Site is the address of the web page, for links; "" if the node has none.
	Site string
	// Issuer is the provider of single sign-on; "" if the node has none.
	Issuer string
	// Logins notes refusals, and knows who has connected without a token; optional.
	Logins *login.Gate
	// AuthOff says that callers need no token.
	AuthOff bool
	// PrivateInboxes says that each caller reads only the inbox of its user. The service then answers no other.
	PrivateInboxes bool
	// Status adds to cluster.status what the scheduler does not know.
	Status func(context.Context, *api.ClusterStatus)
	// MemberStatus lists the members of the cluster, quickly; optional.
	MemberStatus func() []api.NodeStatus
	// BackupAttention lists the scheduled backups of all members that need attention, quickly; optional.
	BackupAttention func() []api.Attention
	// Settings returns the settings of this node, for comparing them with those of the other members; optional.
	Settings func() MemberSettings
	// Losses counts this node's refused deliveries and dropped messages. Defaults to an empty ledger.
	Losses *losses.Ledger
	// Budget bounds the memory of requests. Defaults to a budget of its own.
	Budget *budget.Budget
	// Members changes the members of the cluster; nil for a single node.
	Members Members
	Output  query.Output  // the output of runs that is not in events; optional
	Judge   verify.Config // how audit.verify judges the log
	// Files reads the files that runs have attached. It is optional.
	Files *runfiles.Keeper
	// Secrets are those of the node, by name. Hooks check signatures with them.
	Secrets map[string]string
	// SecretSource takes the place of Secrets, and cluster.reload has it reread them; optional.
	SecretSource SecretSource
	// Backup begins to send a stream to a caller.
	Backup func(user string, in api.Backup) error
	// Failed is called with the reply subject of a request that has got unavailable or timeout. It must not block.
	// Defaults to none.
	Failed func(reply string)
	// OfferBackup is Backup for a caller that requests each chunk, at the returned subject. Only an external NATS needs it.
	OfferBackup func(user, stream string) (subject string, err error)
	// HasListener reports whether a client still waits for a reply. It is nil on an external
	// NATS, which does not tell.
	HasListener func(subject string) bool
	Logger      *slog.Logger
}

// Service answers the API.
type Service struct {
	cfg     Config
	life    *lifecycle.Life
	verbs   map[string]verb // those of callers, by entity.verb
	changer *changer
	cluster *cluster
	peers   *peers
	bodies  *largeBodies

	callers *workers // for requests of callers
	pages   *workers // for lists and other large answers
	long    *workers // for large requests
	waits   *waitSlots

	micro         *discovery.Service
	unknown       subscriptions
	stopListening func() // ends the subscription to forwarded requests
}

// New makes a service that does not answer yet.
func New(cfg Config) *Service {
	if cfg.Losses == nil {
		cfg.Losses = losses.NewLedger()
	}

	if cfg.Budget == nil {
		cfg.Budget = budget.New()
	}

	life := lifecycle.New()
	waits := &waitSlots{life: life, most: waitSlotsMax}
	reader := query.NewReader(cfg.Scheduler, cfg.Log, cfg.Output, cfg.Logger)
	changer := &changer{scheduler: cfg.Scheduler, reader: reader, logger: cfg.Logger, bulks: newBulkMemories(life)}
	messages := &messages{scheduler: cfg.Scheduler, reader: reader, changer: changer, losses: cfg.Losses}
	peers := &peers{
		name: cfg.Name, prefix: cfg.Prefix, conn: cfg.Node, scheduler: cfg.Scheduler, logger: cfg.Logger,
		verbs: map[string]verb{}, workers: newWorkers(life, requestsMax), budget: cfg.Budget,
	}
	bodies := &largeBodies{peers: peers}
	hooks := newHooks(cfg, messages, bodies)
	maps.Copy(peers.verbs, doorVerbs(cfg, changer, hooks))
	cluster := newCluster(cfg, reader, peers)
	verbs := newVerbs(cfg, changer, cluster, messages, hooks, waits, life)
	maps.Copy(peers.verbs, verbs)
	return &Service{
		cfg: cfg, life: life, verbs: verbs, changer: changer, cluster: cluster, waits: waits, peers: peers, bodies: bodies,
		callers: newWorkers(life, requestsMax), pages: newWorkers(life, largeMax()), long: newWorkers(life, largeMax()),
		stopListening: func() {},
	}
}

// Start subscribes to forwarded requests, then registers the NATS micro service for callers.
func (s *Service) Start() error {
	if s.cfg.Name != "" {
		stop, err := s.cfg.Listen(s.peers.subject(s.cfg.Name, "*.*"), s.peers.receive)
		if err != nil {
			return fmt.Errorf("listen to other nodes: %w", err)
		}
		s.stopListening = stop
	}
	if s.cfg.Callers == nil {
		return nil
	}

	var endpoints []discovery.Endpoint
	for _, name := range slices.Sorted(maps.Keys(s.verbs)) {
		endpoints = append(endpoints, s.endpointsOf(name)...)
	}

	var err error
	s.micro, err = discovery.Start(discovery.Config{
		Conn: s.cfg.Callers, Name: s.subjects().Service(), Version: s.cfg.Version,
		Description: "runs stored Python functions when they are due",
	}, endpoints)
	if err != nil {
		return fmt.Errorf("register the API: %w", err)
	}
	if err := s.subscribeUnknown(); err != nil {
		return fmt.Errorf("answer unknown requests: %w", err)
	}
	return s.cfg.Callers.Flush()
}

func (s *Service) subjects() api.SubjectPrefix { return api.SubjectPrefix(s.cfg.Prefix) }

// endpointsOf returns the endpoints of a verb: one that all nodes share, and one for the callers that
// are connected to this node.
func (s *Service) endpointsOf(name string) []discovery.Endpoint {
	entity, action := split(name)
	shared := discovery.Endpoint{
		Name: entity + "-" + action, Subject: s.subjects().Subject("*", entity, action), QueueGroup: micro.DefaultQueueGroup, Handle: s.endpoint(name),
	}
	if s.cfg.Name == "" {
		return []discovery.Endpoint{shared}
	}

	local := discovery.Endpoint{Name: shared.Name + "-local", Subject: s.subjects().LocalSubject(s.cfg.Name, "*", entity, action), Handle: shared.Handle}
	return []discovery.Endpoint{shared, local}
}

// Stop takes no more requests, and waits for the current ones.
func (s *Service) Stop() {
	if s.micro != nil {
		s.unknown.end()
		if err := s.micro.Stop(); err != nil {
			s.cfg.Logger.Warn("the API did not stop in time: some callers may get no answer", "error", err)
		}
		s.drain()
	}
	s.stopListening()
	for _, w := range []*workers{s.callers, s.pages, s.long, s.peers.workers} {
		w.close()
	}
	s.life.Stop()
}

// drain waits until each received request has a worker. A single node need not: its callers have
// no other node to ask.
func (s *Service) drain() {
	if s.cfg.Name == "" {
		return
	}
	until := time.Now().Add(deadline)
	for (s.cfg.Callers.NumSubscriptions() > 0 || s.callers.busy() || s.pages.busy() || s.long.busy()) && time.Now().Before(until) {
		time.Sleep(drainEvery)
	}
}

// Ask carries out a request of this process, without NATS. It may be one of doorVerbs. The answer is JSON. cause is the
// cause of the request's events.
func (s *Service) Ask(ctx context.Context, name, user, id string, body []byte) (answer []byte, cause string, err error) {
	if s.peers.verbs[name] == nil {
		return nil, "", unknownName(name)
	}
	ctx, cancel := context.WithTimeout(ctx, deadlineOf(name))
	defer cancel()
	r, wait, err := s.newRequest(name, user, id, command.ReadBody(body))
	if err != nil {
		return nil, "", err
	}
	r.trace = protocol.TraceFrom(ctx)

	r.token, err = s.tokenOf(ctx, r, protocol.Token(ctx))
	if err != nil {
		return nil, "", err
	}

	if r.operation().Has(api.TraitDelivery) && s.cfg.Name != "" {
		r.setForwardID() // also at the leader, which may store the delivery and then lose its election
		s.bodies.hold(r)
		defer s.bodies.release(r)
	}

	record, err := s.carryOut(ctx, r, wait)
	if err != nil {
		return nil, r.cause, err
	}
	answer, failure := encode(record)
	if failure != nil {
		return nil, r.cause, encodeError(failure)
	}
	return answer, r.cause, nil
}

// carryOut carries out a request of a caller. With wait, the answer comes when the run has ended.
func (s *Service) carryOut(ctx context.Context, r *request, wait time.Duration) (any, error) {
	do := s.peers.verbs[r.verb]
	if wait > 0 {
		do = s.untilEnd(wait, do)
	}
	return recoverPanic(s.cfg.Logger, r, func() (any, error) {
		answer, err := s.peers.route(ctx, r, do)
		return s.changer.visibleToToken(ctx, r, answer, err)
	})
}

// Status returns the status of the cluster within seconds. If the event stream or other nodes do
// not answer, it sets Partial.
func (s *Service) Status(ctx context.Context) api.ClusterStatus { return s.cluster.current(ctx) }

// Package discovery makes the API a NATS micro service, which tools find and measure on the subjects below $SRV.
//
// The package micro of nats.go measures a request until its handler returns, and counts only errors that are sent by then.
// Belfry's handlers return at once, because each endpoint gets one request at a time. So this package speaks the protocol
// with the types of micro, and measures a request until its response.
package discovery

import (
	"crypto/rand"
	jsonv1 "encoding/json"
	"encoding/json/v2"
	"errors"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"
)

// Config describes a service.
type Config struct {
	Conn                       *nats.Conn
	Name, Version, Description string
}

// Endpoint is a subject of a service.
type Endpoint struct {
	Name, Subject string
	QueueGroup    string // "" gives each request to all subscribers
	// Handle gets one request at a time. It calls done from any goroutine before it responds, with the error or "". Tools
	// show the last error to other users, so it must not quote the request.
	Handle func(m *nats.Msg, done func(failure string))
}

// Service is a registered service.
type Service struct {
	identity    micro.ServiceIdentity
	description string
	started     time.Time
	endpoints   []*endpoint
	subs        []*nats.Subscription
}

// Start subscribes to the endpoints, and to the subjects below $SRV.
func Start(cfg Config, endpoints []Endpoint) (*Service, error) {
	s := &Service{
		identity:    micro.ServiceIdentity{Name: cfg.Name, ID: rand.Text(), Version: cfg.Version, Metadata: map[string]string{}},
		description: cfg.Description, started: time.Now().UTC(),
	}
	if err := s.subscribe(cfg.Conn, endpoints); err != nil {
		return nil, errors.Join(err, s.Stop())
	}
	return s, nil
}

func (s *Service) subscribe(conn *nats.Conn, endpoints []Endpoint) (err error) {
	for _, spec := range endpoints {
		e := &endpoint{spec: spec}
		e.sub, err = conn.QueueSubscribe(spec.Subject, spec.QueueGroup, e.receive)
		if err != nil {
			return err
		}

		s.endpoints = append(s.endpoints, e)
		s.subs = append(s.subs, e.sub)
	}

	for verb, response := range map[micro.Verb]func() any{micro.PingVerb: s.ping, micro.InfoVerb: s.info, micro.StatsVerb: s.stats} {
		all := micro.APIPrefix + "." + verb.String()
		named := all + "." + s.identity.Name
		for _, subject := range []string{all, named, named + "." + s.identity.ID} {
			sub, err := conn.Subscribe(subject, func(m *nats.Msg) { respond(m, response()) })
			if err != nil {
				return err
			}
			s.subs = append(s.subs, sub)
		}
	}
	return nil
}

func respond(m *nats.Msg, response any) {
	body, _ := json.Marshal(response, jsonv1.FormatDurationAsNano(true)) // strings, numbers and a time
	_ = m.Respond(body)                                                  // the caller wants no reply, or the connection has ended
}

// Stop takes no further requests. The endpoints still get those that have arrived.
func (s *Service) Stop() error {
	for _, sub := range s.subs {
		if err := sub.Drain(); err != nil && !errors.Is(err, nats.ErrConnectionClosed) {
			return err
		}
	}
	return nil
}

func (s *Service) ping() any {
	return micro.Ping{ServiceIdentity: s.identity, Type: micro.PingResponseType}
}

func (s *Service) info() any {
	info := micro.Info{ServiceIdentity: s.identity, Type: micro.InfoResponseType, Description: s.description}
	for _, e := range s.endpoints {
		info.Endpoints = append(info.Endpoints, micro.EndpointInfo{Name: e.spec.Name, Subject: e.spec.Subject, QueueGroup: e.spec.QueueGroup})
	}
	return info
}

func (s *Service) stats() any {
	stats := micro.Stats{ServiceIdentity: s.identity, Type: micro.StatsResponseType, Started: s.started}
	for _, e := range s.endpoints {
		stats.Endpoints = append(stats.Endpoints, e.stats())
	}
	return stats
}

// endpoint counts the requests of an Endpoint.
type endpoint struct {
	spec Endpoint
	sub  *nats.Subscription

	mu        sync.Mutex
	responses int
	failures  int
	last      string        // failure
	took      time.Duration // all responses together
}

func (e *endpoint) receive(m *nats.Msg) {
	begun := time.Now()
	e.spec.Handle(m, func(failure string) {
		took := time.Since(begun)

		e.mu.Lock()
		defer e.mu.Unlock()
		e.responses++
		e.took += took
		if failure != "" {
			e.failures++
			e.last = failure
		}
	})
}

// stats counts a request that the connection has dropped in a burst as one that has failed.
func (e *endpoint) stats() *micro.EndpointStats {
	dropped, err := e.sub.Dropped()
	if err != nil { // the service has stopped
		dropped = 0
	}

	e.mu.Lock()
	defer e.mu.Unlock()
	return &micro.EndpointStats{
		Name: e.spec.Name, Subject: e.spec.Subject, QueueGroup: e.spec.QueueGroup,
		NumRequests: e.responses + dropped, NumErrors: e.failures + dropped, LastError: e.last,
		ProcessingTime: e.took, AverageProcessingTime: e.took / time.Duration(max(e.responses, 1)),
	}
}

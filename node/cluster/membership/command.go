package membership

import (
	"encoding/json"
	"fmt"
)

// commandVersion is the version of all commands. A new command, or an old one with a new
// meaning, gets a new type. Then an older member refuses it with an error, instead of silently
// arriving at another state than the others.
const commandVersion = 1

// envelope is a command in Raft's log.
type envelope struct {
	Version int             `json:"v"`
	Type    string          `json:"type"`
	Body    json.RawMessage `json:"body"`
}

// command is one change of State. apply depends on State and the command alone, so all members
// arrive at the same State. An error wraps ErrRefused or ErrMixed, and leaves the state as it was.
type command interface {
	kind() string
	apply(*State) error
}

type (
	putMember struct{ Member }
	// putPlan is in the logs of earlier releases, and changes nothing.
	putPlan      struct{}
	intendStream struct {
		ID string `json:"id"`
	}
	streamCreated struct {
		ID string `json:"id"`
	}
	raiseLowWater struct {
		ID  string `json:"id"`
		Seq uint64 `json:"seq"`
		// Progress has the members that answered, by name.
		Progress map[string]Progress `json:"had,omitempty"`
	}
	// foundCluster gives the cluster its id and its first members. Only the first founding counts.
	foundCluster struct {
		ID      string   `json:"id"`
		Members []Member `json:"members"`
	}
	startLeaving struct {
		Name string `json:"name"`
	}
	forget struct {
		Name string `json:"name"`
	}
	putSecret struct {
		Name   string `json:"name"`
		Secret Secret `json:"secret"`
	}
)

func (putMember) kind() string     { return "put_member" }
func (putPlan) kind() string       { return "put_plan" }
func (intendStream) kind() string  { return "intend_stream" }
func (streamCreated) kind() string { return "stream_created" }
func (raiseLowWater) kind() string { return "raise_low_water" }
func (foundCluster) kind() string  { return "found" }
func (startLeaving) kind() string  { return "start_leaving" }
func (forget) kind() string        { return "forget" }
func (putSecret) kind() string     { return "put_secret" }

func refuse(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrRefused, fmt.Sprintf(format, args...))
}

func (c putMember) apply(s *State) error {
	if !ValidName(c.Name) {
		return refuse("member name %q: use 1 to 32 of a-z, 0-9 and -, beginning with a letter or digit", c.Name)
	}
	if _, ok := s.Removed[c.Name]; ok {
		return refuse("node %s was removed from this cluster, for good: start with an empty data directory, and another --name or --replace-lost", c.Name)
	}
	known := s.Members[c.Name]
	if c.Instance == "" {
		c.Instance = known.Instance
	}
	if known.Instance != "" && c.Instance != known.Instance {
		return refuse("node %s belongs to this cluster with another data directory: start this one with another --name and an empty --data; %s, or add --replace-lost instead", c.Name, ifLost(c.Name))
	}
	if c.Start == "" {
		c.Start, c.Reads = known.Start, known.Reads
	}
	if err := c.checkReads(s.EventLevel); err != nil {
		return err
	}
	put(&s.Members, c.Name, c.Member)
	return nil
}

func (putPlan) apply(*State) error { return nil }

func (c intendStream) apply(s *State) error {
	if c.ID == "" {
		return refuse("a stream needs an id")
	}
	if s.Stream.Phase == PhaseNone {
		s.Stream = Stream{ID: c.ID, Phase: PhaseCreating}
	}
	return nil
}

func (c streamCreated) apply(s *State) error {
	if err := s.Stream.check(c.ID); err != nil {
		return err
	}
	s.Stream.Phase = PhaseCreated
	return nil
}

func (c raiseLowWater) apply(s *State) error {
	if err := s.Stream.check(c.ID); err != nil {
		return err
	}
	if s.Stream.Phase != PhaseCreated {
		return refuse("stream %s is not created yet", c.ID)
	}
	s.Stream.LowWater = max(s.Stream.LowWater, c.Seq)
	for name, now := range c.Progress {
		if _, member := s.Members[name]; member {
			put(&s.Progress, name, s.Progress[name].raised(now))
		}
	}
	return nil
}

// check refuses a command that names another stream.
func (s Stream) check(id string) error {
	if s.Phase == PhaseNone || s.ID != id {
		return refuse("the stream is %q, not %q", s.ID, id)
	}
	return nil
}

func (c foundCluster) apply(s *State) error {
	if c.ID == "" {
		return refuse("a cluster needs an id")
	}
	if s.ID != "" {
		return nil
	}
	s.ID = c.ID
	for _, m := range c.Members {
		_ = putMember{m}.apply(s) // an empty state refuses no valid member
		if m.Stream != "" && s.Stream.Phase == PhaseNone {
			s.Stream = Stream{ID: m.Stream, Phase: PhaseCreating, From: m.Name}
		}
	}
	return nil
}

func (c startLeaving) apply(s *State) error {
	if _, ok := s.Removed[c.Name]; ok {
		return nil
	}
	if _, ok := s.Members[c.Name]; !ok {
		return refuse("%s is not a member", c.Name)
	}
	put(&s.Leaving, c.Name, true)
	return nil
}

func (c forget) apply(s *State) error {
	if _, ok := s.Removed[c.Name]; ok {
		return nil
	}
	if !s.Leaving[c.Name] {
		return refuse("%s is not leaving: ask for its removal first", c.Name)
	}
	put(&s.Removed, c.Name, s.Members[c.Name].Instance)
	delete(s.Members, c.Name)
	delete(s.Leaving, c.Name)
	delete(s.Progress, c.Name)
	return nil
}

func (c putSecret) apply(s *State) error {
	if !ValidName(c.Name) {
		return refuse("name of a secret %q: use 1 to 32 of a-z, 0-9 and -, beginning with a letter or digit", c.Name)
	}
	if len(c.Secret) == 0 || len(c.Secret) > secretBytesMax {
		return refuse("secret %s: give 1 to %d bytes", c.Name, secretBytesMax)
	}
	if _, ok := s.Secrets[c.Name]; !ok {
		put(&s.Secrets, c.Name, c.Secret)
	}
	return nil
}

// put sets a key in a map that may be nil.
func put[V any](in *map[string]V, key string, value V) {
	if *in == nil {
		*in = make(map[string]V)
	}
	(*in)[key] = value
}

func encode(c command) ([]byte, error) {
	body, err := json.Marshal(c)
	if err != nil {
		return nil, fmt.Errorf("encode %s: %w", c.kind(), err)
	}
	return json.Marshal(envelope{Version: commandVersion, Type: c.kind(), Body: body})
}

func decode(data []byte) (command, error) {
	var e envelope
	if err := json.Unmarshal(data, &e); err != nil {
		return nil, fmt.Errorf("%w: not a command: %w", ErrRefused, err)
	}
	if e.Version != commandVersion {
		return nil, refuse("command %q has version %d, this node knows %d: update it", e.Type, e.Version, commandVersion)
	}
	if read := readers()[e.Type]; read != nil {
		return read(e)
	}
	return nil, refuse("this node does not know the command %q: update it", e.Type)
}

// readers returns a decoder for each type of command. Their number is Formats.Commands.
func readers() map[string]func(envelope) (command, error) {
	return map[string]func(envelope) (command, error){
		putMember{}.kind(): decodeBody[putMember], putPlan{}.kind(): decodeBody[putPlan],
		intendStream{}.kind(): decodeBody[intendStream], streamCreated{}.kind(): decodeBody[streamCreated],
		raiseLowWater{}.kind(): decodeBody[raiseLowWater], foundCluster{}.kind(): decodeBody[foundCluster],
		startLeaving{}.kind(): decodeBody[startLeaving], forget{}.kind(): decodeBody[forget],
		putSecret{}.kind(): decodeBody[putSecret], raiseEventLevel{}.kind(): decodeBody[raiseEventLevel],
	}
}

func decodeBody[C command](e envelope) (command, error) {
	var c C
	if err := json.Unmarshal(e.Body, &c); err != nil {
		return nil, fmt.Errorf("%w: command %q: %w", ErrRefused, e.Type, err)
	}
	return c, nil
}

package rekey

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/internal/secretkey"
	"github.com/belfryhq/belfry/node/internal/unmask"
	"github.com/belfryhq/belfry/projection"
)

const (
	// readBytesMax bounds the rows that a portion visits outside the loop: some 50,000 runs, and well under a second.
	readBytesMax = 32 << 20
	// oldRowsMax and oldBytesMax bound those with another key, which the loop loads: some milliseconds of work.
	oldRowsMax  = 200
	oldBytesMax = 512 << 10
	// eventBytesMax bounds the ciphertexts of an event. A larger one has an event to itself.
	eventBytesMax = 96 << 10
)

// Portion is the work of one request. Progress is true once all Events are stored.
type Portion struct {
	Events   []eventlog.ClusterRekeyed
	Progress api.RekeyProgress

	ring       *secretkey.Ring
	key        secretkey.Key
	eventBytes int // of the last event
}

// Next encrypts the portion that follows a cursor with a key. It stores nothing.
func Next(v *projection.Snapshot, after string, ring *secretkey.Ring, key secretkey.Key) (*Portion, error) {
	c, err := parseCursor(after, key.ID)
	if err != nil {
		return nil, err
	}

	if c.Position == "" {
		c.LastRekey = v.LastRekey()
		c.Progress.Pass++
		c.Progress.Checked = 0
		c.Progress.UnreadableCount = 0
	}

	p := &Portion{Progress: c.Progress, ring: ring, key: key}
	c.Position = p.visit(v, c.Position)
	c.Progress = p.Progress

	hasReplaced := len(p.Events) > 0 || v.LastRekey() != c.LastRekey
	if c.Position != "" || hasReplaced {
		p.Progress.Next = c.String()
	}
	return p, nil
}

// visit returns the position of the next portion; "" after the last row.
func (p *Portion) visit(v *projection.Snapshot, from string) string {
	var readBytes, oldRows, oldBytes int
	for position, row := range v.Ciphertexts(from) {
		if readBytes >= readBytesMax || oldRows >= oldRowsMax || oldBytes >= oldBytesMax {
			return position
		}
		p.Progress.Checked++
		readBytes += row.Bytes

		row.Values = slices.DeleteFunc(row.Values, func(value eventlog.EncryptedValue) bool { return value.KeyID == p.key.ID })
		if len(row.Values) > 0 {
			oldRows++
			oldBytes += row.Bytes
			p.encrypt(row)
		}
	}
	return ""
}

func (p *Portion) encrypt(row projection.Ciphertexts) {
	name := unmask.AssociatedData
	count := &p.Progress.Results
	encrypt := p.key.EncryptAlike // equal data stays equal, also to data that arrives later

	owner := api.UnreadableValue{Record: row.Record}
	if strings.HasPrefix(row.Record, eventlog.PrefixItem) || strings.HasPrefix(row.Record, eventlog.PrefixRun) {
		owner = api.UnreadableValue{Run: eventlog.RunOfItem(row.Record), Step: row.Step}
	}

	if secret, isSecret := strings.CutPrefix(row.Record, eventlog.PrefixSecret); isSecret {
		name = secret
		encrypt = p.key.Encrypt
		count = &p.Progress.Secrets
		owner = api.UnreadableValue{Secret: secret}
	}

	for _, old := range row.Values {
		plaintext, err := p.ring.Decrypt(name, old)
		if err != nil {
			p.noteUnreadable(owner, old.KeyID)
			continue
		}

		*count++
		p.add(eventlog.RekeyedValue{Record: row.Record, Step: row.Step, Call: row.Call, Replaces: old.Digest(), Ciphertext: encrypt(name, plaintext).Ciphertext})
	}
}

func (p *Portion) noteUnreadable(value api.UnreadableValue, keyID string) {
	value.KeyID = keyID
	value.Damaged = !p.ring.Misses(keyID)

	if !slices.Contains(p.Progress.Unreadable, value) { // the calls of a step share an entry
		p.Progress.Unreadable = append(p.Progress.Unreadable, value)
		p.Progress.UnreadableCount++
	}
}

func (p *Portion) add(value eventlog.RekeyedValue) {
	if len(p.Events) == 0 || p.eventBytes+len(value.Ciphertext) > eventBytesMax {
		p.Events = append(p.Events, eventlog.ClusterRekeyed{KeyID: p.key.ID})
		p.eventBytes = 0
	}

	last := &p.Events[len(p.Events)-1]
	last.Values = append(last.Values, value)
	p.eventBytes += len(value.Ciphertext)
}

package command

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/expression"
	"github.com/belfryhq/belfry/projection"
)

// referencesBytesMax bounds the work for the references of a result, far beyond what data may have.
const referencesBytesMax = 16 * api.DataBytesMax

// dataOf returns the data of a rule's next item.
func (m *ruleMatch) dataOf(r *projection.Rule) (jsontext.Value, error) {
	if r.Data == nil && m.isLarge() {
		return nil, errors.New("the message is too large for an item: pick fields with data")
	}

	data, err := m.passedOn(r)
	if err == nil {
		err = checkReferencesFit(data)
	}
	if err != nil {
		return nil, fmt.Errorf("data: %w", err)
	}

	if r.Data == nil {
		data = asArguments(data)
	}
	return parseData(data)
}

// checkReferencesFit refuses data that is too large only because of its references, whose size people do not see.
func checkReferencesFit(data jsontext.Value) error {
	if len(data) > api.DataBytesMax && len(encrypted.Mask(data)) <= api.DataBytesMax {
		return expression.ErrReferencesTooLarge
	}
	return nil
}

// passedOn returns what a rule's data gives, or else the whole message. Its secrets are references.
func (m *ruleMatch) passedOn(r *projection.Rule) (jsontext.Value, error) {
	switch {
	case r.Data != nil:
		return m.valuesFor(r.Subject).fill(*r.Data)
	case m.event == nil:
		return m.data, nil
	case encrypted.In(m.data):
		return nil, expression.ErrFalseReference
	case len(m.event.masks) == 0 || m.book.KeepsMasks():
		return m.data, nil
	}

	seen := *m.event
	if hasHugeReferences(*seen.Result, seen.masks) {
		return nil, expression.ErrReferencesTooLarge
	}

	seen.Result = new(seen.masks.AsData(*seen.Result))
	return m.book.encode(seen), nil
}

// hasHugeReferences says that Masks.AsData would hold up the leader, since each masked place repeats a large ciphertext.
func hasHugeReferences(result jsontext.Value, masks eventlog.Masks) bool {
	places := bytes.Count(result, []byte(encrypted.Masked))
	return slices.ContainsFunc(masks, func(m eventlog.Mask) bool { return places*len(m.Ciphertext) > referencesBytesMax })
}

// KeepsMasks says that a member runs release 0.7.0, so that rules and automations must write no references.
func (b *Rulebook) KeepsMasks() bool {
	if b.EventLevel == nil {
		return false
	}

	level, _ := b.EventLevel()
	return level < eventlog.LevelSafeDefaults
}

// dataFrom returns the eventlog.ItemCreated.DataFrom of a rule's next item.
func dataFrom(r *projection.Rule) string {
	if r.Data == nil {
		return "message"
	}
	return "rule"
}

// Package canvas finds the place of a Celery message among the tasks of a chain, a group or a chord.
//
// valstorm/celery/_message.py defines the format.
package canvas

import (
	"bytes"
	"cmp"
	"encoding/json/v2"
	"slices"
	"strings"
)

type object = map[string]any

const (
	// idBytesMax is the length of an item's name, which is the id of its task.
	idBytesMax = 200
	// groupsMax bounds the index rows of a message.
	groupsMax = 16
)

// Place says where a message stands in its canvas. It is a part of a job's row, and never changes.
type Place struct {
	// Groups are the ids of the groups and chords that wait for the task or for its chain, the innermost first.
	Groups []string `json:"groups,omitzero" cbor:"1,keyasint,omitempty"`
	// Unnumbered are those of Groups in which it has no index. Celery 5.2 numbers only the members of chords. Later versions
	// number all members, but give the body of a chord the group of its header. So only the other members tell which it is.
	Unnumbered []string `json:"unnumbered,omitzero" cbor:"4,keyasint,omitempty"`
	// End is the id of the task or the group that ends the canvas, which is that of the sender's result. It is "" if the
	// task itself does.
	End string `json:"end,omitzero" cbor:"2,keyasint,omitempty"`
	// Polls marks celery.chord_unlock, which waits for the first of Groups without being a member.
	Polls bool `json:"polls,omitzero" cbor:"3,keyasint,omitempty"`
}

// PlaceOf returns nil for a message outside a canvas, and for other data. Of an encoded body, it reads only the headers.
func PlaceOf(data []byte) *Place {
	if !mayHavePlace(data) {
		return nil
	}

	var outer struct {
		Envelope struct {
			Headers object `json:"headers"`
			Canvas  object `json:"canvas"`
		} `json:"_celery"`
		Group    any `json:"group_id"`
		Callback any `json:"callback"`
	}
	if json.Unmarshal(data, &outer) != nil {
		return nil
	}

	var p Place
	headers := outer.Envelope.Headers
	canvas := outer.Envelope.Canvas

	p.Polls = IDOf(outer.Group) != "" && objectOf(outer.Callback)["options"] != nil
	if p.Polls {
		p.enter(outer.Group, true)
		p.follow(outer.Callback)
	}

	p.enter(headers["group"], headers["group_index"] != nil)
	p.followRest(canvas)

	if len(p.Groups) == 0 && p.End == "" {
		return nil
	}
	return &p
}

// mayHavePlace spares nearly all data the decoding.
func mayHavePlace(data []byte) bool {
	has := func(name string) bool { return bytes.Contains(data, []byte(name)) }
	return has(`"_celery"`) && (has(`"group"`) || has(`"task_id"`))
}

// IDs returns those by which a user may look for the canvas.
func (p *Place) IDs() []string {
	if p == nil {
		return nil
	}
	if p.End == "" || slices.Contains(p.Groups, p.End) {
		return p.Groups
	}
	return append(slices.Clip(p.Groups), p.End)
}

func (p *Place) enter(group any, isNumbered bool) {
	id := IDOf(group)
	if id == "" || len(p.Groups) >= groupsMax || slices.Contains(p.Groups, id) {
		return
	}

	p.Groups = append(p.Groups, id)
	if !isNumbered {
		p.Unnumbered = append(p.Unnumbered, id)
	}
}

// Leave removes the unnumbered groups for which isChord is true. It leaves the copies of the place unchanged.
func (p *Place) Leave(isChord func(group string) bool) {
	if len(p.Unnumbered) > 0 {
		p.Groups = slices.DeleteFunc(slices.Clone(p.Groups), func(id string) bool { return slices.Contains(p.Unnumbered, id) && isChord(id) })
	}
}

// follow notes a signature that runs after the task.
func (p *Place) follow(value any) {
	signature := objectOf(value)
	if signature == nil {
		return
	}

	options := objectOf(signature["options"])
	parts := objectOf(signature["kwargs"])
	switch signature["subtask_type"] {
	case "chain":
		for _, link := range listOf(parts["tasks"]) {
			p.follow(link)
		}
	case "chord":
		p.follow(parts["body"])
		p.Leave(func(group string) bool { return group == options["task_id"] })
	default:
		p.End = cmp.Or(IDOf(options["task_id"]), p.End)
	}

	p.enter(options["group_id"], options["group_index"] != nil)
	p.followRest(options)
}

func (p *Place) followRest(fields object) {
	for _, link := range RestOf(fields) {
		p.follow(link)
	}
	p.follow(fields["chord"])
}

// RestOf returns the later links of a chain, in the order in which they run. They are in the canvas of a message, or in the
// options of a signature, as in the body of a chord on Celery 5.2.
func RestOf(fields map[string]any) []any {
	links := slices.Clone(listOf(fields["chain"]))
	slices.Reverse(links)
	return links
}

func objectOf(value any) object {
	fields, _ := value.(object)
	return fields
}

func listOf(value any) []any {
	elements, _ := value.([]any)
	return elements
}

// IDOf reads an id or a name. It returns "" for a value that cannot be in the key of an index row.
func IDOf(value any) string {
	id, _ := value.(string)
	if len(id) > idBytesMax || strings.Contains(id, "\x00") {
		return ""
	}
	return id
}

package intake

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/python/secretmask"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/fileset"
	"github.com/belfryhq/belfry/node/auth/secretkey"
)

// Stored is what a request edits. It is zero for a new record.
type Stored struct {
	Function string
	Data     jsontext.Value
	Key      string
	Steps    map[string]jsontext.Value // the data of an automation's steps, by their names
}

// IsEncrypted says whether the stored data has references.
func (s Stored) IsEncrypted() bool {
	for _, data := range s.Steps {
		if encrypted.In(data) {
			return true
		}
	}
	return encrypted.In(s.Data)
}

// object is a JSON object that is being changed. A malformed one has no fields, and stays as it is for its reader to refuse.
type object struct {
	original jsontext.Value
	fields   api.Fields
	changed  bool
}

func readObject(text jsontext.Value) *object {
	fields, err := fileset.Fields(text)
	if err != nil {
		fields = nil
	}
	return &object{original: text, fields: fields}
}

func (o *object) text(field string) (text string) {
	_ = json.Unmarshal(o.fields[field], &text) // its reader refuses another kind
	return text
}

// function returns the id or the name of the function, or "".
func (o *object) function() string {
	var ref api.RefInput
	_ = json.Unmarshal(o.fields["function"], &ref) // its reader refuses a wrong one
	return ref.IDOrName
}

func (o *object) set(field string, value jsontext.Value) {
	if !bytes.Equal(o.fields[field], value) {
		o.fields[field] = value
		o.changed = true
	}
}

func (o *object) json() jsontext.Value {
	if !o.changed {
		return o.original
	}
	return api.JSON(o.fields)
}

// mask masks fields that only people read.
func (o *object) mask(secrets secretmask.Mask, fields ...string) {
	for _, field := range fields {
		text := o.text(field)
		if masked := secrets.Text(encrypted.MaskString(text)); masked != text {
			o.set(field, api.JSON(masked))
		}
	}
}

// refuseSecrets refuses secrets in fields that Belfry must read.
func (o *object) refuseSecrets(secrets secretmask.Mask, fields ...string) (err error) {
	for _, field := range fields {
		err = cmp.Or(err, refuseSecret(secrets, field, string(o.fields[field])))
	}
	return err
}

// Item encrypts a request to create or to update an item.
func (in *Intake) Item(request jsontext.Value, stored Stored) (jsontext.Value, error) {
	o := readObject(request)

	function := cmp.Or(o.function(), stored.Function)

	secrets, err := in.job(o, function, stored)
	if o.text("name") != function { // that name is public
		o.mask(secrets, "name")
	}
	return o.json(), err
}

// Trigger encrypts a request to create, to update or to run a schedule.
func (in *Intake) Trigger(request jsontext.Value, stored Stored) (jsontext.Value, error) {
	o := readObject(request)
	given := o.fields["data"]

	_, err := in.job(o, cmp.Or(o.function(), stored.Function), stored)
	o.correctApplied(given)
	return o.json(), err
}

// Run encrypts a request to run the function that its id names, or to rerun the stored run.
func (in *Intake) Run(request jsontext.Value, stored Stored) (jsontext.Value, error) {
	o := readObject(request)

	_, err := in.job(o, cmp.Or(stored.Function, o.text("id")), stored)
	return o.json(), err
}

// job encrypts the fields that all work has. It returns what other texts must not show.
func (in *Intake) job(o *object, function string, stored Stored) (secrets secretmask.Mask, _ error) {
	given := o.fields["data"]
	if given == nil && stored.Data != nil && function != stored.Function && in.declared { // the new one may have confidential arguments
		given = encrypted.Mask(stored.Data)
	}

	data, err := in.edit(Target{Function: function}, given, stored.Data)
	if err != nil {
		return secrets, err
	}
	o.set("data", data)

	if data == nil {
		data = stored.Data
	}
	secrets = in.maskFor(data)
	o.mask(secrets, "description")

	if o.text("key") == stored.Key {
		return secrets, nil
	}
	return secrets, refuseSecret(secrets, "key", o.text("key"))
}

// Rule encrypts a request to create or to update a rule.
func (in *Intake) Rule(request jsontext.Value, stored Stored) (jsontext.Value, error) {
	o := readObject(request)
	given := o.fields["data"]

	err := cmp.Or(in.template(o, cmp.Or(o.function(), stored.Function), stored.Data), o.refuseSecrets(in.secrets, "when", "key", "cancel_on"))
	o.correctApplied(given)
	return o.json(), err
}

// Automation encrypts a request to create or to update an automation.
func (in *Intake) Automation(request jsontext.Value, stored Stored) (jsontext.Value, error) {
	o := readObject(request)
	o.mask(in.secrets, "description")

	var steps []jsontext.Value
	_ = json.Unmarshal(o.fields["steps"], &steps) // its reader refuses another kind

	for n := range steps {
		step := readObject(steps[n])

		before, isStored := stored.Steps[step.text("name")]
		if !isStored { // it may be renamed
			before = stepLike(step.fields["data"], stored.Steps)
		}

		if err := cmp.Or(in.template(step, "", before), step.refuseSecrets(in.secrets, "when", "each")); err != nil {
			return nil, api.InField(err, fmt.Sprintf("steps.%d.%s", n, api.FieldOf(err)))
		}

		if step.changed {
			steps[n] = step.json()
			o.set("steps", api.JSON(steps))
		}
	}
	return o.json(), nil
}

// stepLike returns the stored data in which a step without a known name may have been edited. With several, it returns a list of
// them, from which no value can be kept.
func stepLike(data jsontext.Value, steps map[string]jsontext.Value) jsontext.Value {
	var all, equal []jsontext.Value
	for _, stored := range steps {
		if !encrypted.In(stored) {
			continue
		}

		all = append(all, stored)
		if equalJSON(encrypted.Mask(stored), data) && !slices.ContainsFunc(equal, func(other jsontext.Value) bool { return bytes.Equal(other, stored) }) {
			equal = append(equal, stored)
		}
	}

	if len(equal) == 1 {
		return equal[0]
	}
	return api.JSON(all)
}

// template encrypts data that has expressions. Without a function, it finds no confidential arguments.
func (in *Intake) template(o *object, function string, stored jsontext.Value) error {
	data, err := in.edit(Target{Function: function, isTemplate: true}, o.fields["data"], stored)
	if err != nil {
		return err
	}

	o.set("data", data)
	o.mask(in.secrets, "description")
	return nil
}

// Message encrypts a message.
func (in *Intake) Message(request jsontext.Value, _ Stored) (jsontext.Value, error) {
	message, err := in.Delivered(request)
	return message, cmp.Or(err, readObject(request).refuseSecrets(in.secrets, "subject"))
}

// Delivered encrypts a message of a webhook. Its subject has the vendor's type of event, which equals a secret only by chance.
func (in *Intake) Delivered(message jsontext.Value) (jsontext.Value, error) {
	o := readObject(message)

	// An id only tells duplicates. Its hash needs no key, so it outlasts a rekey.
	if o.refuseSecrets(in.secrets, "id") != nil {
		sum := sha256.Sum256([]byte(cmp.Or(o.text("id"), string(o.fields["id"]))))
		o.set("id", api.JSON(hex.EncodeToString(sum[:16])))
	}

	err := in.objects(o, "data")
	return o.json(), err
}

// RuleTest encrypts the message of rule.test, so that the rule reads it as it would read a real one.
func (in *Intake) RuleTest(request jsontext.Value, _ Stored) (jsontext.Value, error) {
	o := readObject(request)
	err := in.objects(o, "event", "delivery")
	return o.json(), err
}

func (in *Intake) objects(o *object, fields ...string) error {
	for _, field := range fields {
		value, err := withAdvice(secretkey.Encrypter{Secrets: in.secrets, Key: in.needKey}.Message(o.fields[field]))
		if err != nil {
			return err
		}
		o.set(field, value)
	}
	return nil
}

// Signal encrypts a request to send a signal.
func (in *Intake) Signal(request jsontext.Value, _ Stored) (jsontext.Value, error) {
	o := readObject(request)

	data, err := in.Value(o.fields["data"])
	if err != nil {
		return nil, err
	}

	o.set("data", data)
	return o.json(), o.refuseSecrets(in.secrets, "name")
}

// Each encrypts the elements of the list in a field. It returns the refusals by their places, and leaves null there.
func (in *Intake) Each(request jsontext.Value, field string, encrypt Encrypt) (_ jsontext.Value, refusals map[int]error, _ error) {
	o := readObject(request)

	var list []jsontext.Value
	if json.Unmarshal(o.fields[field], &list) != nil {
		return request, nil, nil // its reader refuses it
	}

	refusals = map[int]error{}
	for place, element := range list {
		changed, err := encrypt(in, element, Stored{})
		switch {
		case api.Is(err, api.Invalid):
			refusals[place] = err
			changed = jsontext.Value("null")
		case err != nil:
			return nil, nil, err
		}

		o.changed = o.changed || !bytes.Equal(changed, element)
		list[place] = changed
	}

	if o.changed {
		o.fields[field] = api.JSON(list)
	}
	return o.json(), refusals, nil
}

// Encrypt is the method of Intake for a kind of request. It returns the same bytes if there is nothing to encrypt.
type Encrypt func(in *Intake, request jsontext.Value, stored Stored) (jsontext.Value, error)

package intake

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/fileset"
	"github.com/belfryhq/belfry/node/auth/secretkey"
)

// edit encrypts data that replaces stored data. People send back what they saw, so a value that is unchanged from its masked
// form keeps its true value.
func (in *Intake) edit(to Target, given, stored jsontext.Value) (jsontext.Value, error) {
	// Data without a mask is like new data. So a secret that has become a variable can be stored in plain text.
	hasMask := bytes.Contains(given, []byte(encrypted.Masked))
	if !hasMask || given.Kind() != jsontext.KindBeginObject || !encrypted.In(stored) || !given.IsValid() {
		return in.Arguments(to, given)
	}

	// Callers may also send back the data of an event, which has the references themselves.
	isUnchanged := equalJSON(given, stored) || equalJSON(given, encrypted.Mask(stored))
	if isUnchanged && !in.declared {
		return stored, nil
	}

	before, found, err := secretkey.DecryptData(stored, in.keeper.Ring)
	switch {
	case err != nil && isUnchanged:
		return stored, nil
	case err != nil:
		return nil, api.Errorf(api.IllegalTransition, "data", "the masked values cannot be kept, because %v: write the true values in place of ***, or bring back secrets.key", err)
	}

	actual, err := editor{shown: maskedTexts(stored)}.restore("data", given, stored, before)
	if err != nil {
		return nil, err
	}

	// The former value of a secret stays encrypted.
	data, err := in.arguments(withSecrets(in.secrets, found), to, actual)
	if err == nil && equalJSON(actual, before) && equalJSON(encrypted.Mask(data), encrypted.Mask(stored)) {
		return stored, nil
	}
	return data, err
}

// editor puts true values back into edited data.
type editor struct {
	shown []string // the masked forms of the stored strings with references
	// isUnmatched is set within a value that replaces one with references, while their parts cannot be paired.
	isUnmatched bool
}

// restore returns a given value with the true values of its unchanged parts. stored and actual are what was at its place.
func (e editor) restore(path string, given, stored, actual jsontext.Value) (jsontext.Value, error) {
	if len(stored) > 0 && (equalJSON(given, stored) || equalJSON(given, encrypted.Mask(stored))) {
		return actual, nil
	}

	switch given.Kind() {
	case jsontext.KindBeginObject:
		return e.restoreMembers(path, given, stored, actual)
	case jsontext.KindBeginArray:
		return e.restoreElements(path, given, stored, actual)
	default:
		return e.checkEdited(path, given, stored)
	}
}

// checkEdited refuses a changed value that still has a mask.
func (e editor) checkEdited(path string, given, stored jsontext.Value) (jsontext.Value, error) {
	text := encrypted.MaskString(textOf(given))
	isEdited := strings.Contains(text, encrypted.Masked) && (e.isUnmatched || encrypted.In(stored))
	if isEdited || slices.Contains(e.shown, text) {
		return nil, api.Errorf(api.Invalid, path, "%s has *** in place of a secret, but is edited or moved: write the true value in place of ***, or leave the field as it was", path)
	}
	return given, nil
}

func (e editor) restoreMembers(path string, given, stored, actual jsontext.Value) (jsontext.Value, error) {
	storedMembers := partsOf[api.Fields](stored)
	actualMembers := partsOf[api.Fields](actual)
	e.isUnmatched = e.isUnmatched || storedMembers == nil && encrypted.In(stored)

	return secretkey.MapMembers(given, func(name string, member jsontext.Value) (jsontext.Value, error) {
		return e.restore(path+"."+name, member, storedMembers[name], actualMembers[name])
	})
}

// restoreElements matches elements by their position only if that is certain. Masked ones may look alike.
func (e editor) restoreElements(path string, given, stored, actual jsontext.Value) (jsontext.Value, error) {
	elements := partsOf[[]jsontext.Value](given)
	storedElements := partsOf[[]jsontext.Value](stored)
	actualElements := partsOf[[]jsontext.Value](actual)

	placesByForm := map[string][]int{}
	for n, element := range storedElements {
		form := shownForm(element)
		placesByForm[form] = append(placesByForm[form], n)
	}

	// An element that is found at another place tells that the list was reordered.
	keepsPlaces := len(elements) == len(storedElements)
	for n, element := range elements {
		places := placesByForm[shownForm(element)]
		keepsPlaces = keepsPlaces && (len(places) == 0 || slices.Contains(places, n))
	}

	for n, element := range elements {
		var before, actualBefore jsontext.Value
		switch places := placesByForm[shownForm(element)]; {
		case keepsPlaces:
			before = storedElements[n]
			actualBefore = actualElements[n]
		case len(places) == 1:
			before = storedElements[places[0]]
			actualBefore = actualElements[places[0]]
		}

		within := e
		within.isUnmatched = before == nil && (e.isUnmatched || encrypted.In(stored))

		var err error
		elements[n], err = within.restore(path+"."+strconv.Itoa(n), element, before, actualBefore)
		if err != nil {
			return nil, err
		}
	}
	return api.JSON(elements), nil
}

func shownForm(value jsontext.Value) string { return string(canonical(encrypted.Mask(value))) }

// maskedTexts returns the strings with references in a value, as people see them.
func maskedTexts(value jsontext.Value) (texts []string) {
	if !encrypted.In(value) {
		return nil
	}
	if value.Kind() == jsontext.KindString {
		return []string{encrypted.MaskString(textOf(value))}
	}

	for _, part := range slices.AppendSeq(partsOf[[]jsontext.Value](value), maps.Values(partsOf[api.Fields](value))) {
		texts = append(texts, maskedTexts(part)...)
	}
	return texts
}

// partsOf and textOf take a value of another kind as empty.
func partsOf[Parts any](value jsontext.Value) (parts Parts) {
	_ = json.Unmarshal(value, &parts)
	return parts
}

func textOf(value jsontext.Value) string { return partsOf[string](value) }

// equalJSON ignores white space, escapes and the order of members.
func equalJSON(a, b jsontext.Value) bool { return bytes.Equal(canonical(a), canonical(b)) }

func canonical(value jsontext.Value) jsontext.Value {
	normal, _ := eventlog.NormalizeJSON(value) // an invalid one is empty
	return fileset.Sorted(normal)
}

// SameData says that JSON with references has the same true values as other JSON. Their references differ after a rekey, or
// after a secret has changed. If a key is gone, it can only compare what people see.
func (k *Keeper) SameData(a, b jsontext.Value) bool {
	if !encrypted.In(a) && !encrypted.In(b) {
		return false
	}

	actualA, _, errA := secretkey.DecryptData(a, k.Ring)
	actualB, _, errB := secretkey.DecryptData(b, k.Ring)
	if errA != nil || errB != nil {
		return equalJSON(encrypted.Mask(a), encrypted.Mask(b))
	}
	return equalJSON(actualA, actualB)
}

package command

import (
	"bytes"
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/node/api"
)

// listLimit bounds a list of objects in a request. Decoded, "{}," can take a hundred times its size.
type listLimit struct {
	field   string
	most    int
	code    api.Code
	message string // a format for the length and most
}

// listLimitOf returns the limit for a pointer to a request or a draft. It is zero for most.
func listLimitOf(request any) listLimit {
	switch request.(type) {
	case *automationDraft:
		return listLimit{"steps", api.StepsMax, api.Invalid, "there are %d steps: give 1 to %d"}
	case *ruleDraft:
		return listLimit{"cancel_on", api.RuleSubjectsMax, api.Invalid, "cancel_on has %d entries: give at most %d"}
	case *limitDraft:
		return listLimit{"functions", api.LimitFunctionsMax, api.Invalid, "these are %d functions: give at most %d"}
	case *api.Deploy:
		return listLimit{"changes", api.DeployChangesMax, api.TooLarge, "%d changes are more than %d: deploy them in parts"}
	case *api.ItemsInput, *api.ItemsReplace:
		return listLimit{"items", api.ManyMax, api.TooLarge, "%d items are more than %d: send them in parts"}
	case *api.Messages:
		return listLimit{"messages", api.ManyMax, api.TooLarge, "%d messages are more than %d: send them in parts"}
	}
	return listLimit{}
}

func (l listLimit) check(length int) error {
	return must(length <= l.most, l.code, l.field, l.message, length, l.most)
}

// checkJSON refuses a request whose list is too long, without decoding it.
func (l listLimit) checkJSON(request []byte) error {
	if l.field == "" || bytes.Count(request, []byte(",")) < l.most {
		return nil
	}
	return l.check(listLength(request, l.field))
}

// listLength counts the elements in a field of an object. It stops at malformed JSON, as the decoder does.
func listLength(object []byte, field string) (length int) {
	d := jsontext.NewDecoder(bytes.NewBuffer(object), jsontext.AllowDuplicateNames(true))
	_, err := d.ReadToken()

	for err == nil && d.PeekKind() == jsontext.KindString {
		name, _ := d.ReadToken() // SkipValue meets the same error
		if name.String() != field || d.PeekKind() != jsontext.KindBeginArray {
			err = d.SkipValue()
			continue
		}

		_, _ = d.ReadToken() // the bracket
		for d.PeekKind() != jsontext.KindEndArray && d.SkipValue() == nil {
			length++
		}
		break
	}
	return length
}

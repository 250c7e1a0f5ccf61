package intake

import (
	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
)

// correctApplied keeps encrypted data from counting as changed by hand. The dry run of an apply has seen the given data in plain
// text, if the same apply makes an argument confidential.
func (o *object) correctApplied(given jsontext.Value) {
	var applied api.Applied
	if !encrypted.In(o.fields["data"]) || json.Unmarshal(o.fields["applied"], &applied) != nil {
		return
	}

	hashOf := func(data jsontext.Value) string { return api.Fields{"data": data}.Hashes()["data"] }
	if applied.Stored["data"] == hashOf(given) {
		applied.Stored["data"] = hashOf(encrypted.Mask(o.fields["data"]))
		o.set("applied", api.JSON(applied))
	}
}

package intake

import (
	"encoding/json/jsontext"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
)

// correctApplied keeps encrypted data from counting as changed by hand. The dry run of an apply has seen the given data in plain
// text, if the same apply makes an argument confidential.
func (o *object) correctApplied(given jsontext.Value) {
	var applied api.Applied
	if given == nil || !encrypted.In(o.fields["data"]) || json.Unmarshal(o.fields["applied"], &applied) != nil || applied.Stored == nil {
		return
	}

	applied.Stored["data"] = api.Fields{"data": encrypted.Mask(o.fields["data"])}.Hashes()["data"]
	o.set("applied", api.JSON(applied))
}

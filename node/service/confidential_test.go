package service

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func TestASenderNamesConfidentialArgumentsBeforeTheFunctionHasThem(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		const create = `item.create {"name":"a","function":"hello","after":"1d","data":{"pin":"CODE","n":1,"_confidential":["pin"]}}`

		s.eventLevel.Store(eventlog.LevelSafeDefaults - 1)
		s.tell(create + ` => upgrade_pending`)

		s.eventLevel.Store(eventlog.LevelSafeDefaults)
		s.tell(`function.update {"id":"reset","confidential":[]}`)
		s.tell(create + ` => {"data":{"pin":"***","n":1,"_confidential":null}}`)
	})
}

func TestTheDryRunOfAConfidentialTaskWaitsForTheUpgrade(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		const create = `function.create {"name":"pay","task":{"name":"shop.pay","app":"shop","signature":"pin"},"confidential":["pin"],"dry_run":true}`

		s.eventLevel.Store(eventlog.LevelSafeDefaults - 1)
		s.tell(create + ` => upgrade_pending`)

		s.eventLevel.Store(eventlog.LevelSafeDefaults)
		s.tell(create + ` => {"confidential":["pin"]}`)
	})
}

func TestAConfidentialArgumentCannotBeAFile(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		s.tell(`item.create {"name":"a","function":"reset","after":"1d","data":{"code":{"belfry_file":"fil_1"}}} => invalid data`)
	})
}

func TestEncryptingTheDataOfAScheduleIsNoManualChange(t *testing.T) {
	withSecretStory(t, func(s *secretStory) {
		const fields = `"name":"nightly","cron_schedule":"@every 1h","function":"reset","data":{"code":"CODE"}`

		hashes := api.Fields{"data": []byte(withValues(`{"code":"CODE"}`))}.Hashes()
		applied := api.JSON(api.Applied{Project: "shop", File: "belfry.toml", Stored: hashes})

		masked := api.Fields{"data": []byte(`{"code":"***"}`)}.Hashes()
		s.tell(`trigger.create {` + fields + `,"applied":` + string(applied) + `} => {"applied":{"stored":` + string(api.JSON(masked)) + `}}`)
	})
}

func TestTheSettingConfidential(t *testing.T) {
	tell(t, map[string]story{
		"it takes the names of parameters": `function.create {"name":"reset","task":{"name":"reset","signature":"email, code"},"confidential":["code"]} => {"confidential":["code"]}
			function.update {"id":"reset","confidential":["cod"]} => invalid confidential
			function.update {"id":"reset","confidential":["email, code"]} => invalid confidential
			function.update {"id":"reset","task":{"name":"reset","signature":"email, pin"}} => invalid task
			function.update {"id":"reset","task":{"name":"reset","signature":"email, pin"},"confidential":["pin"]} => {"confidential":["pin"]}
			function.update {"id":"reset","confidential":[]} => {"confidential":null}`,
		"any name may be a key of **kwargs": `function.create {"name":"reset","code":"def execute(current_user, **data): pass","confidential":["code"]} => {"confidential":["code"]}
			function.update {"id":"reset","confidential":["data"]} => invalid confidential
			function.update {"id":"reset","code":"def execute(current_user, pin): pass"} => invalid code`,
	})
}

package service

import "testing"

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

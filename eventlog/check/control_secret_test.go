package check

import "encoding/base64"

// secretControls are errors in the events of secrets and variables.
func secretControls() []control {
	valid := base64.StdEncoding.EncodeToString(make([]byte, ciphertextOverhead+ciphertextBlock))
	created := func(name, key, ciphertext string) func(*validLog) {
		return func(g *validLog) {
			g.add("A", "secret.created", "sec_KEY", 20, fields{"name": name, "key_id": key, "ciphertext": ciphertext}).envelope["partition"] = 0
		}
	}

	masked := func(result, ciphertext string) func(*validLog) {
		return func(g *validLog) {
			step := g.addSteps().named["one"]
			step.data["result"] = result
			step.data["masks"] = []fields{{"secrets": []string{"KEY"}, "key_id": "k", "ciphertext": ciphertext}}
		}
	}

	rekeyed := func(replaces, ciphertext string) func(*validLog) {
		return func(g *validLog) {
			g.add("A", "cluster.rekeyed", "rekey", 20, fields{"key_id": "k", "values": []fields{{"record": "sec_KEY", "replaces": replaces, "ciphertext": ciphertext}}})
		}
	}

	referring := func(g *validLog) {
		g.addSteps().named["one"].data["data"] = fields{"url": "https://x/***[belfry:0:0a:password]"}
	}

	return []control{
		{"E1", "a reference with plain text", referring},
		{"E1", "a rekey to plain text", rekeyed("digest", "password")},
		{"E1", "a rekey that replaces nothing", rekeyed("", valid)},
		{"E1", "a true result in plain text", masked("***", "password")},
		{"E1", "a mask beside a result that is not masked", masked("password", valid)},
		{"E1", "a value in plain text", created("KEY", "k", "password")},
		{"E1", "a value without the id of its key", created("KEY", "", valid)},
		{"E1", "a secret under the id of another one", created("OTHER", "k", valid)},
		{"R1", "a variable that is created again", func(g *validLog) {
			g.add("A", "variable.created", "var_MODE", 20, fields{"name": "MODE", "value": "one"}).envelope["partition"] = 0
			g.add("A", "variable.created", "var_MODE", 21, fields{"name": "MODE", "value": "two"}).envelope["partition"] = 0
		}},
	}
}

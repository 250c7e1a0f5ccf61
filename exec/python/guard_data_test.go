package python_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
)

var (
	storedKey = wire.Secret{Name: "KEY", Value: "Zq7Xv4Kp"}
	fileToken = wire.Secret{Name: "TOKEN", Value: "hunter2-xyzzy"} // of the runtimes from borrow
	resetCode = wire.Secret{Name: "code", Value: "493817"}
)

// withSecrets returns a run that has a secret of each kind, and evaluates an expression.
func withSecrets(t *testing.T, expression string) *testRun {
	j := job(t, withClient+execute("KEY, TOKEN, code = os.environ['KEY'], os.environ['TOKEN'], kwargs['code']\nreturn eval(kwargs['do'])"))
	j.Env = []string{"KEY", "TOKEN"}
	j.Secrets = []wire.Secret{storedKey}
	j.Data = fmt.Appendf(nil, `{"code":%q,"do":%q}`, resetCode.Value, expression)
	j.DataSecrets = []wire.Secret{resetCode}
	j.EncryptsData = true
	return j
}

func TestDataGoesToTheLeaderWithItsSecretsNamed(t *testing.T) {
	t.Parallel()
	r := borrow(t)

	for _, expression := range []string{
		"valstorm.schedule('f', after=0, data={'a': [KEY, TOKEN, code]}).id",
		"belfry.enqueue('f', a=[KEY, TOKEN, code])",
		"valstorm.call('f', data={'a': [KEY, TOKEN, code]})",
		"[KEY, TOKEN, code]",
	} {
		var data []byte
		var secrets []wire.Secret

		j := withSecrets(t, expression)
		j.Schedule = func(_ context.Context, item wire.Item) (wire.CallbackResult, error) {
			data = item.Data
			secrets = item.Secrets
			return wire.CallbackResult{ID: "sci_1", RunDateTime: "2026-03-04T12:00:00Z", Response: &wire.Response{Body: []byte(`{}`)}}, nil
		}

		o, lines := run(t, r, j)
		switch {
		case o.Wait != nil:
			data = o.Wait.Calls[0].Data
			secrets = o.Secrets
		case o.Unmasked != nil && string(o.Result) == `["***","***","***"]`:
			data = o.Unmasked.Result
			secrets = o.Unmasked.Secrets
		}

		isTrue := strings.Contains(strings.ReplaceAll(string(data), " ", ""), `["Zq7Xv4Kp","hunter2-xyzzy","493817"]`)
		if !isTrue || !slices.Equal(secrets, []wire.Secret{storedKey, fileToken, resetCode}) || len(lines) > 0 {
			t.Errorf("%s sends %s with %v: %+v\n%s", expression, data, secrets, o.Error, outputText(lines))
		}
	}
}

func TestANameWithASecretIsRefused(t *testing.T) {
	t.Parallel()
	r := borrow(t)

	for expression, isRefused := range map[string]bool{
		"valstorm.step('get ' + TOKEN, int)":  true,
		"valstorm.wait_for('reset-' + code)":  true,
		"valstorm.wait_for('order-1' + code)": false, // by chance
		"valstorm.call(TOKEN + '.tasks.f')":   false, // the name of a function is public
	} {
		o, _ := run(t, r, withSecrets(t, expression))
		if isRefused && (o.Error == nil || o.Error.Type != "SecretInData") || !isRefused && o.Kind != wire.Waiting {
			t.Errorf("%s ends as %s: %+v", expression, o.Kind, o.Error)
		}
	}
}

func TestALeaderThatCannotEncryptDataGetsNoStoredSecretInACall(t *testing.T) {
	t.Parallel()
	r := borrow(t)

	j := withSecrets(t, "valstorm.call('f', data={'a': TOKEN})")
	j.EncryptsData = false
	if o, _ := run(t, r, j); o.Kind != wire.Waiting {
		t.Errorf("a call with a secret of the executor's file ends as %s: %+v", o.Kind, o.Error)
	}

	j = withSecrets(t, "valstorm.call('f', data={'a': KEY})")
	j.EncryptsData = false
	wantAll(t, failed(t, r, j, "SecretInData").Message, "upgrade all nodes")
}

func TestMixedSecretsAreOnlyMaskedInOutput(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{Secrets: map[string]string{"TOKEN": fileToken.Value}, MixedSecrets: true})

	o, lines := run(t, r, withSecrets(t, "print(TOKEN) or TOKEN"))
	if string(o.Result) != `"hunter2-xyzzy"` || outputText(lines) != "stdout|***\n" {
		t.Errorf("the result is %s, and the output %q", o.Result, outputText(lines))
	}
}

func TestAnInheritedSecretBelongsToItsRun(t *testing.T) {
	t.Parallel()
	r := borrow(t)

	j := withSecrets(t, "print(code) or code")
	_, lines := run(t, r, j)
	wantAll(t, outputText(lines), "stdout|***\n")

	j.DataSecrets = nil
	o, lines := run(t, r, j)
	if o.ColdStart != nil || string(o.Result) != `"493817"` || outputText(lines) != "stdout|493817\n" {
		t.Errorf("the next run has the cold start %v, the result %s, and the output %q", o.ColdStart, o.Result, outputText(lines))
	}
}

func TestRunsOnALoopInheritTheirOwnSecrets(t *testing.T) {
	t.Parallel()
	l := newTestLoop(t, borrow(t))
	l.spec.EncryptsData = true

	l.spec.DataSecrets = []wire.Secret{{Name: "code", Value: "1111"}}
	first, resume := l.gated("return ['1111', '2222']")

	l.spec.DataSecrets = []wire.Secret{{Name: "code", Value: "2222"}}
	wantAll(t, l.start("raise ValueError('1111 2222')").want(wire.Failed).Error.Message, "1111 ***")

	resume()
	first.wantResult(`["***","2222"]`)
}

func TestAQuestionIsRepeatedUntilTheLeaderHasAKey(t *testing.T) {
	t.Parallel()
	asked := 0

	j := withSecrets(t, "valstorm.schedule('f', after=0, data={'a': TOKEN}).id")
	j.Schedule = func(context.Context, wire.Item) (wire.CallbackResult, error) {
		asked++
		if asked == 1 {
			return wire.CallbackResult{NeedsKey: true}, nil
		}
		return wire.CallbackResult{ID: "sci_1", RunDateTime: "2026-03-04T12:00:00Z"}, nil
	}

	o, lines := run(t, borrow(t), j)
	wantAll(t, string(o.Result)+outputText(lines), `"sci_1"`, "secrets.key")
}

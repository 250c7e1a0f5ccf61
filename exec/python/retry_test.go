package python_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// Code raises Retry to say when it is tried again, and Fail if it should not be.
func TestRetryAndFail(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	for name, c := range map[string]struct {
		body, kind, message string
		after               time.Duration
		final               bool
	}{
		"after 30 seconds":                          {`raise valstorm.Retry(after=30)`, "Retry", "the code asks for another attempt", 30 * time.Second, false},
		"with a message":                            {`raise valstorm.Retry("429 of the shop", after=0.5)`, "Retry", "429 of the shop", 500 * time.Millisecond, false},
		"after a timedelta":                         {`raise valstorm.Retry(after=datetime.timedelta(hours=2))`, "Retry", "", 2 * time.Hour, false},
		"after a duration as text":                  {`raise valstorm.Retry(after="1w1d1h30m1.5s")`, "Retry", "", (8*24+1)*time.Hour + 30*time.Minute + 1500*time.Millisecond, false},
		"after the seconds of a Retry-After header": {`raise valstorm.Retry(after="120")`, "Retry", "", 2 * time.Minute, false},
		"after the date of a Retry-After header":    {`raise valstorm.Retry(after="Wed, 21 Oct 2015 07:28:00 GMT")`, "Retry", "", time.Millisecond, false},
		"after a header that is missing":            {`raise valstorm.Retry(after={}.get("Retry-After"))`, "Retry", "", 0, false},
		"without arguments":                         {`raise valstorm.Retry`, "Retry", "", 0, false},
		"after 0 seconds":                           {`raise valstorm.Retry(after=0)`, "Retry", "", time.Millisecond, false},
		"after a negative number of seconds":        {`raise valstorm.Retry(after=-5)`, "Retry", "", time.Millisecond, false},
		"after a year, which is cut to 30 days":     {`raise valstorm.Retry(after="365d")`, "Retry", "", 30 * 24 * time.Hour, false},
		"after infinity, which is cut to 30 days":   {`raise valstorm.Retry(after=float("inf"))`, "Retry", "", 30 * 24 * time.Hour, false},
		"after text that is no duration":            {`raise valstorm.Retry(after="soon")`, "ValueError", `after must be seconds or a duration such as "90s"`, 0, false},
		"after NaN":                                 {`raise valstorm.Retry(after=float("nan"))`, "ValueError", "after must be a number", 0, false},
		"after a list":                              {`raise valstorm.Retry(after=[1])`, "TypeError", "after must be a timedelta", 0, false},
		"Fail":                                      {`raise valstorm.Fail("no such address")`, "Fail", "no such address", 0, true},
		"a subclass of Fail":                        {"class Gone(valstorm.Fail): pass\nraise Gone('404')", "Gone", "404", 0, true},
		"another error":                             {`raise ValueError("no")`, "ValueError", "no", 0, false},
		"Retry after a Fail that was caught": {"try:\n    raise valstorm.Fail('a')\nexcept valstorm.Fail as e:\n    raise valstorm.Retry(after=1) from e",
			"Retry", "", time.Second, false},
	} {
		t.Run(name, func(t *testing.T) {
			j := jobFor("import datetime, valstorm\n" + c.body)
			j.MaxAttempts = 3
			outcome, _ := run(t, r, j)
			if outcome.Kind != wire.Failed || outcome.Error.Type != c.kind || !strings.HasPrefix(outcome.Error.Message, c.message) || outcome.RetryAfterMS != c.after.Milliseconds() || outcome.Final != c.final {
				t.Errorf("got outcome %s, %+v, retry after %d ms, final %t, want %+v", outcome.Kind, outcome.Error, outcome.RetryAfterMS, outcome.Final, c)
			}
		})
	}
}

// Code can read its max_attempts. A Retry in the last attempt says why none follows.
func TestCodeKnowsItsLastAttempt(t *testing.T) {
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	for attempts, want := range map[int]any{0: nil, 1: 1.0, 4: 4.0} {
		j := jobFor("import valstorm; return valstorm.run.max_attempts")
		j.MaxAttempts = attempts
		var got any
		if completed(t, r, j, &got); got != want {
			t.Errorf("%d attempts: got max_attempts %v, want %v", attempts, got, want)
		}
	}
	j := jobFor("import valstorm; raise valstorm.Retry(after=1)")
	j.Attempt, j.MaxAttempts = 2, 2
	if err := failed(t, r, j, "Retry"); !strings.Contains(err.Message, "raise its max_attempts") {
		t.Errorf("got message %q, want it to say why no attempt follows", err.Message)
	}
}

func TestEachWorkerAppliesRetryOnAndSaysSo(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	for _, runsPerWorker := range []int{0, 10} {
		for class, final := range map[string]bool{"KeyError": true, "ConnectionError": false} {
			j := job(t, "async def execute(current_user): raise "+class)
			j.RunsPerWorker = runsPerWorker
			j.RetryOn = []string{"OSError"}

			outcome, output := run(t, r, j)

			saysSo := strings.Contains(fmt.Sprint(output), "not retried: "+class)
			if outcome.Final != final || saysSo != final {
				t.Errorf("%s with %d runs per worker: got final %t and the output %v, want %t", class, runsPerWorker, outcome.Final, output, final)
			}
		}
	}
}

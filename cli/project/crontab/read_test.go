package crontab_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/project/crontab"
)

func options() crontab.Options {
	return crontab.Options{
		File: "tab", Zone: "Asia/Tokyo",
		HomeOf: func(user string) string { return "/home/" + cmp.Or(user, "owner") },
		CheckZone: func(name string) error {
			if !strings.Contains(name, "/") {
				return errors.New("unknown zone")
			}
			return nil
		},
	}
}

func read(t *testing.T, lines ...string) crontab.Import {
	t.Helper()
	imported, err := crontab.Read(strings.Join(lines, "\n"), options())
	if err != nil {
		t.Fatal(err)
	}
	return imported
}

func TestSchedulesKeepTheirTimes(t *testing.T) {
	for written, want := range map[string]string{
		"0 0 */2 * 1": "0 0 */2 * 1", "0\t9  1,15 jan-MAR 7": "0 9 1,15 jan-MAR 7", "  @daily": "@daily", "-5 * * * *": "5 * * * *", "@every 90m": "@every 90m",
		"0 0 * * fri-sun": "0 0 * * fri-7", "0 0 * * 6-0": "0 0 * * 6-7", "0 0 * * 0-0": "0 0 * * 0-0", "@reboot": "",
		"*/90 */25 */40 * *": "*/60 */24 */31 * *", "~ 2~5 ~ * *": "0 2 1 * *", "~/10 * * * *": "0-59/10 * * * *",
	} {
		job := read(t, written+" work").Jobs[0]
		if job.Schedule != want || job.File != "work.py" || strings.Contains(job.Code, "trigger]]") != (want != "") {
			t.Errorf("%q: got the schedule %q in %s, want %q\n%s", written, job.Schedule, job.File, want, job.Code)
		}
	}
}

func TestSettingsCountForLaterLinesOnly(t *testing.T) {
	jobs := read(t, "@daily a\r", "CRON_TZ = 'Europe/Berlin'\r", "RANDOM_DELAY=5", "A=1", "# Tidy up", "@daily b", "CRON_TZ=", "A=2", "# 0 0 * * * old", "@daily c").Jobs
	for n, want := range [][]string{
		{`time_zone = "Asia/Tokyo"`},
		{`time_zone = "Europe/Berlin"`, `jitter = "5m"`, `"A": "1"`, `description = "Tidy up"`},
		{`time_zone = "Asia/Tokyo"`, `jitter = "5m"`, `"A": "2"`},
	} {
		for _, part := range []string{`time_zone = "Asia/Tokyo"`, `time_zone = "Europe/Berlin"`, `jitter = "5m"`, `"A": "1"`, `"A": "2"`, `description = "Tidy up"`, "old"} {
			if got := strings.Contains(jobs[n].Code, part); got != slices.Contains(want, part) {
				t.Errorf("%s has %s: %v\n%s", jobs[n].File, part, got, jobs[n].Code)
			}
		}
	}
}

func TestNamesAreReadableAndUnique(t *testing.T) {
	var lines, want, got []string
	for _, c := range [][2]string{
		{"/srv/Back_Up.sh --full", "back-up"}, {"nice -n 19 /srv/back-up.sh", "back-up-2"}, {"back-up-2", "back-up-2-2"},
		{"cd /app && MODE=1 venv/bin/python3 manage.py clearsessions >> log", "manage-clearsessions"},
		{"flock -n /tmp/a.lock timeout 1h rsync -a x y", "rsync"},
		{"test -x /usr/sbin/anacron || { cd / && run-parts --report /etc/cron.daily; }", "cron-daily"},
		{"/bin/bash -l -c 'cd /app && bundle exec rake mail:send'", "rake-mail-send"}, {"-n 備份", "cron"},
	} {
		lines, want = append(lines, "@daily "+c[0]), append(want, c[1]+".py")
	}
	for _, job := range read(t, lines...).Jobs {
		got = append(got, job.File)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLikelyPaths(t *testing.T) {
	imported := read(t,
		"@daily cd /srv/app && /srv/app/bin/run.sh --config=/srv/conf/a.ini >>/var/log/app/a.log 2>&1",
		`@daily /usr/bin/dump https://example.com/a/b | tee "/backups/day-$(date +\%F)/all.sql" > /dev/null`,
		"@daily flock -n /var/lock/a /backups/check.sh", "HOME=/home/ann", "@daily ~/a.sh > ~/logs/a.log")
	if got, want := fmt.Sprint(imported.Read, imported.Write), "[/home/ann /srv/app /srv/conf] [/backups /home/ann/logs /var/lock /var/log/app]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTheLikelyPathsIncludeTheHomeOfACommandThatUsesIt(t *testing.T) {
	for command, want := range map[string]string{
		"dump > ~/backup.sql":       "[] [/home/owner]",
		"dump > ${HOME}/backup.sql": "[] [/home/owner]",
		"dump >> logs/dump.log":     "[/home/owner] [/home/owner/logs]",
		"bin/dump 2>&1":             "[/home/owner] []",
		"cd /srv && ./dump > a.sql": "[/srv] []",
		"date":                      "[] []",
	} {
		imported := read(t, "@daily "+command)
		if got := fmt.Sprint(imported.Read, imported.Write); got != want {
			t.Errorf("%s: got %s, want %s", command, got, want)
		}
	}
}

func TestWarnings(t *testing.T) {
	for written, want := range map[string]string{
		"MAILTO=ann": "MAILTO", "TZ=Europe/Paris": "set CRON_TZ", "@reboot a": "@reboot",
		"@daily (a &)": "final &", "@daily a || echo no": "hides a failure",
		"@daily date +%F": "% ends", "@daily sudo a": "sudo", "~ * * * * a": "random", "*/90 * * * * a": "longer than its field",
		"CRON_TZ=Europe/Berlin": "crons differ", "RANDOM_DELAY=5": "crons differ", "@daily a %b": "crons differ", "0 0 */2 * * a": "crons differ",
		"@daily a\u00a0b": "no-break space", "@daily a –b": "long dash", "A=“b”": "curly quote",
		"CRON_TZ=Asia/Tokyo": "", "0 0 */1 * * a": "", "0 0 1-31/2 * * a": "",
		`MAILTO=""`: "", "@daily a && b 2>&1": "", `@daily date +\%F`: "", "@daily cd /a && ./b > c": "", "@daily ~/a > b": "",
		// These only say where a password is.
		`@daily mysqldump -p"$PW" --password=$(cat /a/b) --token-file /a/b`: "", "@daily mkdir -p /a; ssh -p 22 b": "", "SSH_KEY=/home/ann/key": "",
	} {
		got := read(t, written, "@daily last").Warnings
		if want == "" && len(got) > 0 || want != "" && (len(got) != 1 || !strings.HasPrefix(got[0], "tab:1: ") || !strings.Contains(got[0], want)) {
			t.Errorf("%q: got the warnings %q, want %q", written, got, want)
		}
	}
}

func TestLikelyPasswordsStayOutOfFilesAndMessages(t *testing.T) {
	for _, written := range []string{
		"DB_PASSWORD=hunter2", "PGPASSWORD='a hunter2'", "MYSQL_PWD=hunter2", "API_KEY=hunter2", "DB_PASS=$hunter2", "URL=postgres://ann:hunter2@db/shop",
		"@daily PGPASSWORD=hunter2 pg_dump", "@daily mysqldump -u ann -phunter2 shop", "@daily mysql -p'a hunter2'", "@daily a --password hunter2",
		`@daily a --api-key="a hunter2"`, "@daily curl -u ann:hunter2 x", "@daily curl -su 'ann:a hunter2' x", "@daily curl 'https://x/?a=1&token=hunter2'",
		"@daily curl -H 'Authorization: Bearer hunter2' x", "@daily curl -H 'X-Api-Key: hunter2' x", `@daily curl -d '{"password": "hunter2"}' x`,
		"@daily curl https://hooks.slack.com/services/T1/B2/hunter2", "@daily sshpass -p hunter2 ssh x", "@daily redis-cli -h x -a hunter2 save",
		"@daily ftp%password=hunter2", "@daily a ftp://ann:a@hunter2@x/",
		"@daily a --no-password --token hunter2", "@daily docker exec -u 33:33 app curl -u ann:hunter2 x", "@daily docker run --rm image -u ann:hunter2",
		"@daily rsync a b; curl -u ann:hunter2 x", "@daily a --password=no-hunter2", "DB_PASSWORD_PROD=hunter2", "@daily a --password=bypass-hunter2",
		"@daily a --use-password hunter2", "TOKEN_URL=https://ann:hunter2@x/", "DB_PASSWORD=no hunter2",
	} {
		imported := read(t, written, "# the password is hunter2", "@daily last")
		all := fmt.Sprintf("%+v", imported)
		if strings.Contains(all, "hunter2") || !strings.Contains(all, "looks like a password") || !strings.Contains(imported.Jobs[0].Code, "# env = [") {
			t.Errorf("%q: want a warning and a variable in place of the password, got %s", written, all)
		}
	}
}

func TestHarmlessOptionsAreNotTakenForPasswords(t *testing.T) {
	for _, written := range []string{
		"@daily pg_dump --no-password db", "@daily pg_dump -U ann --password db", "@daily a --skip-auth b", "@daily a --bypass cache", "@daily a --sort-key name",
		"@daily docker exec -u 33:33 app b", "@daily docker compose -f /a.yml run --rm -v /a:/b --user=www-data:www-data app", "@daily rsync -avu host:data /b",
		"@daily php artisan token:prune", "@daily find /backups/mysql -mtime +7 -print", "@daily sshpass -f /a/b ssh -p 22 c", "@daily a --use-auth=false",
		"TOKEN_TTL=3600", "PASSWORD_FILE=db.txt", "USE_AUTH=true", "BYPASS=cache",
	} {
		if got := read(t, written, "@daily last").Warnings; len(got) > 0 {
			t.Errorf("%q: got the warnings %q", written, got)
		}
	}
}

func TestPasswordsThatResembleSwitchesAreNoticed(t *testing.T) {
	for _, written := range []string{"DB_PASSWORD=1", "@daily a --password=yes", "@daily mysql -ppath=1 db", "@daily mysql -pmy_dir=x db"} {
		if got := read(t, written, "@daily last").Warnings; !strings.Contains(fmt.Sprint(got), "looks like a password") {
			t.Errorf("%q: got the warnings %q", written, got)
		}
	}
}

func TestAUserColumnIsNoticed(t *testing.T) {
	for want, crontabs := range map[string][]string{
		"error": {"15 3 * * * postgres /usr/local/bin/x", "@daily postgres vacuumdb"},
		"warning": {
			"@daily ann /home/ann/a.sh", "@daily deploy cd /app && a", "@daily news [ -x /a ] && /a", "@daily with-vault /usr/bin/a",
			"@daily Debian-exim test -x /a", "@daily app A=1 b", "@daily mysql /usr/bin/a", "@daily app tidy\n@daily app php /a.php",
			"@daily app tidy --all", "@daily backup /srv/data", "@daily /a\n@daily ann /usr/bin/b",
		},
		"nothing": {
			"@daily php /a.php", "@daily nice /usr/bin/a", "@daily find /usr/bin/a", "@daily tidy --all", "@daily tidy > /a", "@daily docker exec a b",
			"@daily tidy all\n@daily /a", "@daily run-parts /etc/periodic/daily", "@daily cd /a/bin/b && c", "@daily Rscript /a.R",
		},
	} {
		for _, content := range crontabs {
			imported, err := crontab.Read(content, options())

			got := "nothing"
			if strings.Contains(fmt.Sprint(err), "--system") {
				got = "error"
			} else if strings.Contains(fmt.Sprint(imported.Warnings), "--system") {
				got = "warning"
			}
			if got != want {
				t.Errorf("%q: got %s (%v), want %s", content, got, err, want)
			}
		}
	}
}

func TestSpacesAfterACommandCountOnlyIfEscaped(t *testing.T) {
	for written, want := range map[string]string{"a \t": `"a"`, `a\ `: `"a\\ "`} {
		if code := read(t, "@daily "+written).Jobs[0].Code; !strings.Contains(code, "command = "+want) {
			t.Errorf("%q: want the command %s in\n%s", written, want, code)
		}
	}
}

func TestAProgramThatStartsAnotherIsNotTakenForAUser(t *testing.T) {
	for _, command := range []string{"xvfb-run python3 x.py", "systemd-cat /usr/bin/x", "dotnet /app/bin/x.dll", "nodejs job.js", "doas /usr/bin/x", "ksh x.sh"} {
		if _, err := crontab.Read("@daily "+command, options()); err != nil {
			t.Errorf("%s: %v", command, err)
		}
	}
}

func TestAFaultNamesItsLine(t *testing.T) {
	for _, c := range []struct {
		line, want string
		system     bool
	}{
		{"61 * * * * a", "minute: 61 is out of range", false}, {"* * * *", "ends early", false}, {"* * * * *", "no command", false}, {"@daily %a", "no command", false},
		{"0 0 9 * * * a", "more than five", false}, {"@dayly a", "is not known", false}, {"export A=1", "neither", false}, {"CRON_TZ=Mars", "unknown zone", false},
		{"RANDOM_DELAY=x", "0 to 1440", false}, {"@daily a\x00", "zero byte", false}, {"0\u00a00 * * * a b", "no-break space", false},
		{"@daily " + strings.Repeat("a", 17<<10), "16 KiB", false}, {"@daily a" + strings.Repeat(" --token=b", 1001), "more than 1000", false},
		{"\x1b[32m# a", "colour code", false}, {"A\u00a0= 1", "no-break space", false},
		{"@daily root a", "add --system", false}, {"@daily /bin/a b", "--system=false", true}, {"@daily root", "no command", true},
	} {
		o := options()
		o.System = c.system
		_, err := crontab.Read("# first\r\n\r\n"+c.line, o)
		if err == nil || !strings.HasPrefix(err.Error(), "tab:3: ") || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.40q: got the error %v, want %q in line 3", c.line, err, c.want)
		}
	}
}

func BenchmarkTenThousandLines(b *testing.B) {
	content := strings.Repeat("*/5 * * * * cd /srv/app && ./run.sh --token=abc >> /var/log/app.log 2>&1\n", 10_000)
	for b.Loop() {
		if _, err := crontab.Read(content, options()); err != nil {
			b.Fatal(err)
		}
	}
}

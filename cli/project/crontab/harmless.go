package crontab

import (
	"regexp"
	"unicode"
)

const (
	// arguments matches those of one program, up to an option.
	arguments = `\s(?:[^|;&()` + "`" + `]*?\s)??`
	// containerOptions matches the options of docker before the name of the container, whose own command may have a password.
	containerOptions = `(?:\s+(?:-[evwp]|--(?:env|env-file|volume|workdir|name|network|mount))\s+\S+|\s+-\S+)*?\s+`
)

// In each pattern, the group is a name or an option that only seems to introduce a password.
var harmlessPatterns = []*regexp.Regexp{
	// Switches, and settings that are about a password.
	regexp.MustCompile(`\s--((?:no|skip|without|disable|ignore|ask|prompt)-[\w-]+)`),
	regexp.MustCompile(`\b(?:psql|pg_\w+|vacuumdb|reindexdb|clusterdb)` + arguments + `--(password)\s`),
	regexp.MustCompile(`(?i)(?:^|\s)((?:--)?(?:(?:use|no|skip|ask|require|enable|disable)[_-][\w-]+|\w[\w-]*[_-](?:auth|enabled|required)))=(?:true|false|yes|no|on|off|0|1)(?:$|[\s;&])`),
	regexp.MustCompile(`(?i)(?:^|--|[^\w-])(\w+_(?:file|path|dir|ttl|timeout|days|length|type|method|user|username))=`),
	regexp.MustCompile(`(?i)\b(bypass|compass|(?:sort|primary|partition|cache|public)[_-]key)\b`),
	// Options with another meaning in these programs.
	regexp.MustCompile(`\b(?:docker|docker-compose|podman|nerdctl)` + arguments + `(?:exec|run)` + containerOptions + `(-[dit]*u|--user)`),
	regexp.MustCompile(`\b(?:rsync|rclone|chpst)(?:\s+(?:copy|sync|-\S+))*?\s+(-[a-zA-Z]*u)`),
	regexp.MustCompile(`\bfind` + arguments + `-(print[0f]?|prune|perm|path)(?:$|\s)`),
	regexp.MustCompile(`\bssh(?:\s+-\S+(?:\s+[^\s-]\S*)?)*?\s+-(p)\s*\d+\s`),
	// The name of a task, such as token:prune.
	regexp.MustCompile(`\b(?:artisan|console|rake|rails|occ)\s+(\w[\w-]*:[\w:-]+)`),
}

// maskHarmless overwrites the letters of harmless names, so that the search for passwords passes them. All offsets stay the same.
func maskHarmless(s string) string {
	masked := []byte(s)
	for _, pattern := range harmlessPatterns {
		for _, at := range pattern.FindAllStringSubmatchIndex(s, -1) {
			for n := at[2]; n < at[3]; n++ {
				if unicode.IsLetter(rune(masked[n])) {
					masked[n] = 'x'
				}
			}
		}
	}
	return string(masked)
}

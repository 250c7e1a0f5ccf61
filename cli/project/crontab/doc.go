// Package crontab turns a crontab into the files of a project.
//
//	read.go      lines and variables, as Vixie cron and cronie read them
//	schedule.go  the few schedules that Belfry writes differently
//	user.go      the user column, and the guess whether there is one
//	harmless.go  options and names that only look like passwords
//	secret.go    likely passwords, which stay out of the files
//	command.go   guesses from a shell command: a name, paths, and what will not work
//	file.go      the function of a line, with its trigger
//
// The package only guesses at what a command means. The shell gets the command as cron would pass it.
//
// # Concurrency
//
// The package has no state, and neither reads nor writes files.
package crontab

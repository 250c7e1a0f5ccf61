// Package envfile reads the files of variables and secrets that flags name.
package envfile

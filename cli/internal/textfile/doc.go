// Package textfile reads the files and the JSON that people write, in their usual encodings.
package textfile

// Package ansi knows what a terminal shows of a line that programs write for it. It knows what
// progress bars of tqdm, pip, curl, npm, apt and docker use: carriage returns, backspaces, colours, and
// control sequences that move within the line or clear it.
package ansi

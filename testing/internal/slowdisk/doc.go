// Package slowdisk runs a real program as if its disk were slow.
//
// A seccomp filter holds each fsync and fdatasync of the program and of its children. The test's process waits for the
// delay, and then lets the kernel do the real call. The program needs no change and may be linked statically.
//
// Reads and writes keep their speed. Opening a file with O_SYNC counts as one fsync, because the filter cannot tell
// that file's writes from others. That is exact for NATS, which stores each vote with one such write.
//
// It needs Linux 5.19, but not root. Once the test's process has ended, the program's fsyncs fail.
//
// # Concurrency
//
// A Disk is safe for concurrent use. It delays simultaneous calls side by side, as a network volume does.
package slowdisk

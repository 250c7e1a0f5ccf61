package machine

import (
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
)

// This file measures the free memory and processor time of a Linux machine or container.
//
// It reads /proc and /sys/fs/cgroup below a root. A file that is missing sets no limit.

// read returns the text of a file, or "".
func read(root fs.FS, name ...string) string {
	text, _ := fs.ReadFile(root, path.Join(name...))
	return string(text)
}

// valueOf returns the word after a key at the start of a line, or "".
func valueOf(text, key string) string {
	for line := range strings.Lines(text) {
		if !strings.HasPrefix(line, key) {
			continue
		}
		if words := strings.Fields(line); len(words) > 1 && words[0] == key {
			return words[1]
		}
	}
	return ""
}

// number is 0 for any other text, such as "max".
func number(text string) int64 {
	n, _ := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	return n
}

type cgroup struct {
	dir string
	v1  bool
}

// cgroups lists the groups of this process for a controller, with all their ancestors. A container may see the host's path
// of its group, and have the group itself mounted as the root.
func cgroups(root fs.FS, controller string) (all []cgroup) {
	for line := range strings.Lines(read(root, "proc/self/cgroup")) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(rest, ":")

		mount := "sys/fs/cgroup"
		v1 := controllers != ""
		if v1 {
			if !slices.Contains(strings.Split(controllers, ","), controller) {
				continue
			}
			mount = path.Join(mount, controller)
		}

		for ; path.IsAbs(group); group = path.Dir(group) {
			all = append(all, cgroup{path.Join(mount, group), v1})
			if group == "/" {
				break
			}
		}
	}
	return all
}

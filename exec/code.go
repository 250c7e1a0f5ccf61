package exec

import "github.com/belfryhq/belfry/exec/wire"

// codeKey names one version of a function.
type codeKey struct {
	function string
	version  int
}

// content is what a version consists of.
type content struct {
	code  string
	files wire.Files
	lock  string
}

func contentOf(s *wire.RunSpec) content { return content{s.Code, s.Files, s.Lock} }

func (c content) bytes() int { return len(c.code) + len(c.files) + len(c.lock) }

// codeCache keeps the code of functions with their files and locks, so that the leader sends them only once. When the
// cache is full, it is emptied, and the leader sends missing code again.
type codeCache struct {
	code  map[codeKey]content
	bytes int
}

// complete gives a run its code, its files and its lock, and says whether it has them. If the run came with them, complete
// adds them to the cache.
func (c *codeCache) complete(s *wire.RunSpec) bool {
	key := codeKey{s.Function, s.Version}
	known, sent := c.code[key], contentOf(s)
	if sent.code == "" || sent == known {
		s.Code, s.Files, s.Lock = known.code, known.files, known.lock
		return s.Code != ""
	}
	c.bytes += sent.bytes() - known.bytes()
	if c.code == nil || len(c.code) >= codesMax || c.bytes > codeBytesMax {
		c.code, c.bytes = map[codeKey]content{}, sent.bytes()
	}
	c.code[key] = sent
	return true
}

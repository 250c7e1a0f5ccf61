package boltfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"syscall"
)

const (
	pageBranch, pageLeaf, pageFree = 0x01, 0x02, 0x10
	pageHead, elementSize          = 16, 16
	metaSize, metaMagic            = 64, 0xED0CDAED
	noFreelist                     = ^uint64(0)
	// manyFree in place of the number of free pages says that the number is in the first entry.
	manyFree = 0xFFFF
)

var byteOrder = binary.NativeEndian

// pages is the content of a bbolt file.
type pages struct {
	raw  []byte
	size uint64 // of a page
	end  uint64 // the number of pages; all pages from here on were never used
	used map[uint64]bool
}

// Check returns an error if the structure of a bbolt file is damaged. It reads each page at most
// once. It returns nil if the file has no valid head or another process uses it, because bbolt
// reports that itself when it opens the file.
func Check(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return nil //nolint:nilerr // bbolt reports it
	}
	defer f.Close() //nolint:errcheck // it was only read
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_SH|syscall.LOCK_NB); err != nil {
		return nil //nolint:nilerr // bbolt reports it
	}
	raw, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return check(raw)
}

func check(raw []byte) error {
	meta := newestMeta(raw)
	if meta == nil {
		return nil
	}
	p := pages{raw: raw, size: uint64(byteOrder.Uint32(meta[8:])), end: byteOrder.Uint64(meta[40:]), used: map[uint64]bool{0: true, 1: true}}
	if err := p.bucket(byteOrder.Uint64(meta[16:])); err != nil {
		return err
	}
	return p.free(byteOrder.Uint64(meta[32:]))
}

// newestMeta returns the head that bbolt uses. A file has two, and bbolt uses the newer one that is
// not damaged.
func newestMeta(raw []byte) (newest []byte) {
	at, second := 0, os.Getpagesize()
	for range 2 {
		if len(raw) < at+pageHead+metaSize {
			break
		}
		meta := raw[at+pageHead:][:metaSize]
		at = second
		sum := fnv.New64a()
		_, _ = sum.Write(meta[:56]) // a hash never returns an error
		if byteOrder.Uint32(meta) != metaMagic || byteOrder.Uint64(meta[56:]) != sum.Sum64() {
			continue
		}
		at = int(byteOrder.Uint32(meta[8:])) // the size of a page where the file was made
		if newest == nil || byteOrder.Uint64(meta[48:]) > byteOrder.Uint64(newest[48:]) {
			newest = meta
		}
	}
	return newest
}

// take returns a page together with the pages that continue it, and marks them as used. It returns
// an error if one is in use already.
func (p *pages) take(id uint64) ([]byte, error) {
	count := uint64(len(p.raw)) / p.size
	if id >= min(p.end, count) {
		return nil, fmt.Errorf("page %d is missing", id)
	}
	page := p.raw[id*p.size:]
	more := uint64(byteOrder.Uint32(page[12:]))
	if byteOrder.Uint64(page) != id || id+more >= min(p.end, count) {
		return nil, fmt.Errorf("page %d has a wrong head", id)
	}
	for n := id; n <= id+more; n++ {
		if p.used[n] {
			return nil, fmt.Errorf("page %d is used twice", n)
		}
		p.used[n] = true
	}
	return page[:(more+1)*p.size], nil
}

// bucket checks the tree below a page.
func (p *pages) bucket(root uint64) error {
	return p.tree(root, new(order))
}

// order is the last key that was read in a bucket. The next key must be greater. Only the key of a
// branch may come twice: it is also the first key of the page below.
type order struct {
	key    []byte
	branch bool
}

// tree checks a page and those below it.
func (p *pages) tree(id uint64, last *order) error {
	page, err := p.take(id)
	if err != nil {
		return err
	}
	if err := p.elements(page, last); err != nil {
		return fmt.Errorf("page %d: %w", id, err)
	}
	return nil
}

var errElement = errors.New("an entry is damaged")

func (p *pages) elements(page []byte, last *order) error {
	kind, count := byteOrder.Uint16(page[8:]), int(byteOrder.Uint16(page[10:]))
	if kind != pageBranch && kind != pageLeaf || pageHead+count*elementSize > len(page) {
		return errors.New("its head is damaged")
	}
	for n := range count {
		at := pageHead + n*elementSize
		e := page[at:]
		from, key, value := uint64(byteOrder.Uint32(e)), uint64(byteOrder.Uint32(e[4:])), uint64(0)
		if kind == pageLeaf {
			from, key, value = uint64(byteOrder.Uint32(e[4:])), uint64(byteOrder.Uint32(e[8:])), uint64(byteOrder.Uint32(e[12:]))
		}
		if from < uint64((count-n)*elementSize) || from+key+value > uint64(len(e)) {
			return errElement
		}
		name, content := e[from:from+key], e[from+key:from+key+value]
		if c := bytes.Compare(last.key, name); last.key != nil && (c > 0 || c == 0 && !last.branch) {
			return errors.New("its keys are not in order")
		}
		*last = order{name, kind == pageBranch}
		var err error
		switch {
		case kind == pageBranch:
			err = p.tree(byteOrder.Uint64(e[8:]), last)
		case byteOrder.Uint32(e)&1 == 0: // a value
		case len(content) < 16:
			err = errElement
		case byteOrder.Uint64(content) != 0:
			err = p.bucket(byteOrder.Uint64(content))
		case len(content) < 16+pageHead:
			err = errElement
		default: // a small bucket lies in its entry
			err = p.elements(content[16:], new(order))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// free checks the list of pages that bbolt may write to.
func (p *pages) free(id uint64) error {
	if id == noFreelist {
		return nil
	}
	page, err := p.take(id)
	if err != nil {
		return err
	}
	count, list := uint64(byteOrder.Uint16(page[10:])), page[pageHead:]
	if count == manyFree {
		count, list = byteOrder.Uint64(list), list[8:]
	}
	if byteOrder.Uint16(page[8:]) != pageFree || count > uint64(len(list))/8 {
		return fmt.Errorf("page %d, the list of free pages, is damaged", id)
	}
	for n := range count {
		free := byteOrder.Uint64(list[n*8:])
		if free >= p.end || p.used[free] {
			return fmt.Errorf("page %d is listed as free, and is in use or missing", free)
		}
		p.used[free] = true
	}
	return nil
}

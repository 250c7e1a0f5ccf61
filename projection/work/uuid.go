package work

import (
	"crypto/sha256"
	"encoding/hex"
)

// UUID returns the id of a piece of work as code sees it, in valstorm.run.work_id. Many services take only a UUID as an
// idempotency key. They store it, so no release may change this function.
func UUID(id string) string {
	sum := sha256.Sum256([]byte(id))
	sum[6] = sum[6]&0x0f | 0x80 // version 8 of RFC 9562
	sum[8] = sum[8]&0x3f | 0x80 // its variant

	text := hex.EncodeToString(sum[:16])
	return text[:8] + "-" + text[8:12] + "-" + text[12:16] + "-" + text[16:20] + "-" + text[20:]
}

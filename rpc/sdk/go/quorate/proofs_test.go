package quorate

import (
	"os"
	"path/filepath"
	"testing"
)

func TestASavedProofIsPrivate(t *testing.T) {
	path := filepath.Join(t.TempDir(), "proof")
	expectEqual(t, Proof("{}").Save(path), nil)
	expectEqual(t, Must(os.Stat(path)).Mode().Perm(), 0o600)
}

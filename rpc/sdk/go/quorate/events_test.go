package quorate

import (
	"context"
	"net"
	"path/filepath"
	"testing"
	"time"

	"quorate.invalid/sdk/go/api"
)

func TestAnInterruptedStreamLeavesTheRestOfItsPageForTheNextRun(t *testing.T) {
	page := object{"cursor": "2", "trust": api.TrustNode, "notices": []api.BlockNotice{
		{Type: "block", Cursor: "1", Height: 1, Hash: testChain},
		{Type: "block", Cursor: "2", Height: 2, Hash: testChain},
	}}
	for _, cause := range []error{context.Canceled, ErrClosed} {
		client := fakeClient(t, func(_ rpcRequest, connection net.Conn) { reply(connection, page) })
		checkpoint := FileCheckpoint(filepath.Join(t.TempDir(), "cursor"))
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		var err error
		for _, err = range client.Blocks(ctx, Stream{Checkpoint: checkpoint}) {
			if cause == ErrClosed {
				client.Close()
			} else {
				cancel()
			}
		}
		expectError(t, err, ErrInterrupted, cause)
		expectEqual(t, Must(checkpoint.Load(t.Context())), "1")
	}
}

func TestACheckpointInAMissingDirectoryDoesNotRestartTheStream(t *testing.T) {
	_, err := FileCheckpoint(filepath.Join(t.TempDir(), "missing", "cursor")).Load(t.Context())
	expectError(t, err, ErrInvalidInput)
}

package quorate

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"quorate.invalid/sdk/go/api"
)

const checkpointBytesMax = 4096

var cursorPattern = regexp.MustCompile(`^[0-9]+(\.[0-9]+)?$`)

// Checkpoint is durable storage for the position of an event stream. Its errors end the stream unchanged.
type Checkpoint interface {
	// Load returns the stored cursor, or "" if there is none yet.
	Load(ctx context.Context) (api.Cursor, error)
	// Save stores the cursor up to which the application has processed the events.
	Save(ctx context.Context, cursor api.Cursor) error
}

// FileCheckpoint is the path of a [Checkpoint] file, which need not exist yet. Use one file for each stream.
type FileCheckpoint string

// Load returns the stored cursor, or "" if the file does not exist.
func (f FileCheckpoint) Load(context.Context) (api.Cursor, error) {
	if _, err := os.Lstat(string(f)); f != "" && errors.Is(err, os.ErrNotExist) {
		// Without the directory, each run would deliver the first event again, and then fail to save.
		_, err = os.Stat(filepath.Dir(string(f)))
		return "", fileError("read", string(f), err)
	}
	content, err := readFile(string(f), checkpointBytesMax)
	cursor := strings.TrimSpace(strings.TrimPrefix(string(content), "\ufeff"))
	if err == nil && !cursorPattern.MatchString(cursor) {
		return "", newError(ErrInvalidInput, "%s is not a checkpoint file. It was not changed", f)
	}
	return cursor, err
}

// Save replaces the file atomically.
func (f FileCheckpoint) Save(_ context.Context, cursor api.Cursor) error {
	return writeFile(string(f), cursor+"\n", os.Rename)
}

// Stream selects events. It starts after the checkpoint's cursor, or else after Since. Without either, it starts at the
// first block if it has a checkpoint, and otherwise with the call that opens it, which waits for a node.
type Stream struct {
	Account    *Address   // An account that the transactions must involve, or nil for all.
	Query      string     // Further conditions, in the syntax of tx_search.
	Since      api.Cursor // The position after which to start.
	Checkpoint Checkpoint // Stores a cursor after the loop's body, so an event comes again after a crash or a break.
}

// Event is a committed transaction from a stream. It may have failed.
type Event struct {
	Committed
	Type   string     `json:"type"`   // Always "transaction".
	Cursor api.Cursor `json:"cursor"` // The position in the chain, which is the same on all nodes.
}

// Events yields committed transactions in chain order and without end. It waits out failed nodes.
func (c *Client) Events(ctx context.Context, stream Stream) iter.Seq2[Event, error] {
	return follow(ctx, c.driver, "transaction", stream, func(e Event) (string, api.Cursor) { return e.Type, e.Cursor })
}

// Blocks yields the committed blocks, as [Client.Events] yields transactions.
func (c *Client) Blocks(ctx context.Context, stream Stream) iter.Seq2[api.BlockNotice, error] {
	return follow(ctx, c.driver, "block", stream, func(b api.BlockNotice) (string, api.Cursor) { return b.Type, b.Cursor })
}

func follow[T any](ctx context.Context, d *driver, kind string, stream Stream, head func(T) (string, api.Cursor)) iter.Seq2[T, error] {
	type eventPage struct {
		Notices []T
		Cursor  api.Cursor
	}
	query := "type = " + kind
	if stream.Query != "" {
		query += " AND " + stream.Query
	}
	if stream.Account != nil {
		query += " AND account = " + stream.Account.Hex()
	}
	poll := func(since api.Cursor) (eventPage, error) {
		return run[eventPage](ctx, d, "poll_events", object{"query": query, "since": optional(since)})
	}
	var first eventPage
	var openErr error
	if stream.Since == "" && stream.Checkpoint == nil {
		first, openErr = poll("")
	}
	return sequence(func(yield func(T) bool) error {
		position, err := stream, openErr
		if stream.Checkpoint != nil {
			position.Since, err = stream.Checkpoint.Load(ctx)
			position.Since = cmp.Or(position.Since, stream.Since, "0")
		}
		for err == nil {
			page := first
			if position.Since != "" {
				if page, err = poll(position.Since); err != nil {
					return err
				}
			}
			for _, notice := range page.Notices {
				actual, cursor := head(notice)
				if actual != kind {
					return newError(ErrInvalidInput, "the query must not set the type. Use Events or Blocks")
				}
				if err := d.ended(ctx); err != nil {
					return interrupted(ctx, err)
				}
				if !yield(notice) {
					return nil
				}
				if err := position.advance(ctx, cursor); err != nil {
					return err
				}
			}
			err = position.advance(ctx, page.Cursor)
		}
		return err
	})
}

func (s *Stream) advance(ctx context.Context, cursor api.Cursor) error {
	hasMoved := cursor != s.Since
	s.Since = cursor
	if hasMoved && s.Checkpoint != nil {
		return s.Checkpoint.Save(ctx, cursor)
	}
	return nil
}

package quorate

import (
	"context"
	"fmt"
	"iter"
)

// sequence returns an iterator over the items that a function produces, followed by its error if it fails.
func sequence[T any](produce func(yield func(T) bool) error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		if err := produce(func(item T) bool { return yield(item, nil) }); err != nil {
			var none T
			yield(none, err)
		}
	}
}

type listPage[T any] struct {
	Items, Movements []T
	Next             string
	Height           *uint64
	FirstBlock       uint64 `json:"first_block"`
}

// list yields the items of all pages from a cursor on.
func list[T any](ctx context.Context, d *driver, method, start string, params func(cursor string) any) iter.Seq2[T, error] {
	return sequence(func(yield func(T) bool) error {
		last := listPage[T]{Next: start}
		for {
			page, err := run[listPage[T]](ctx, d, "call", object{"method": method, "params": params(last.Next), "page_height": last.Height})
			if err != nil {
				return err
			}
			for _, item := range append(page.Items, page.Movements...) {
				if !yield(item) {
					return nil
				}
			}
			page.FirstBlock = max(page.FirstBlock, last.FirstBlock)
			switch {
			case page.Items == nil && page.Movements == nil:
				return newError(ErrUnavailable, "the node's response is not a page of a list")
			case page.Next == "" && page.FirstBlock > 0:
				failure := newError(ErrRejected, "the list is incomplete, because the node has no blocks before height %d. "+
					"Set From, or use an archive node", page.FirstBlock)
				failure.Reason, failure.Data = "pruned", fmt.Appendf(nil, `{"reason":"pruned","first":%d}`, page.FirstBlock)
				return failure
			case page.Next == "":
				return nil
			case page.Next == last.Next:
				return newError(ErrUnavailable, "the node returned the same cursor again")
			}
			last = page
		}
	})
}

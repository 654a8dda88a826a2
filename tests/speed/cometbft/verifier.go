package main

import (
	"crypto/rand"
	"crypto/sha256"
	"runtime"
	"slices"
	"sync"

	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

const (
	// The cache is emptied at this size, which is more than a mempool and a block hold.
	cachedMax = 1 << 20
	// Larger batches are hardly cheaper per signature.
	batchMax = 512
)

// These are the rules of CometBFT's own crypto/ed25519, under which batches and single signatures give the same results.
// That package is not used, because its cache of 4,096 expanded keys only costs time when many more accounts take turns.
var zip215 = &ed25519.Options{Verify: ed25519.VerifyOptionsZIP_215}

// A verifier checks each signature once, whether the transfer first arrives in the mempool or in a block.
type verifier struct {
	// The mutex is held during a verification, so that the mempool does not repeat the work on a block.
	mutex sync.Mutex
	// The hashes of the uncommitted transfers that have a valid signature.
	valid map[[sha256.Size]byte]bool
	// The number of signatures that were verified.
	count int
}

func newVerifier() *verifier {
	return &verifier{valid: map[[sha256.Size]byte]bool{}}
}

// verify returns whether each transfer has a valid signature. A nil transfer has none.
func (v *verifier) verify(txs ...*transfer) []bool {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	results := make([]bool, len(txs))
	var unknown []int
	for index, tx := range txs {
		if tx == nil {
			continue
		}
		if results[index] = v.valid[sha256.Sum256(tx[:])]; !results[index] {
			unknown = append(unknown, index)
		}
	}
	batches := slices.Collect(slices.Chunk(unknown, batchMax))
	inParallel(len(batches), func(batch int) { verifyBatch(txs, batches[batch], results) })
	v.count += len(unknown)
	if len(v.valid) >= cachedMax {
		clear(v.valid)
	}
	for _, index := range unknown {
		if results[index] {
			v.valid[sha256.Sum256(txs[index][:])] = true
		}
	}
	return results
}

// forget removes the transfers of a committed block from the cache.
func (v *verifier) forget(txs [][]byte) {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	for _, tx := range txs {
		delete(v.valid, sha256.Sum256(tx))
	}
}

func (v *verifier) verified() int {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	return v.count
}

// verifyBatch sets the results of the transfers at the given indexes.
func verifyBatch(txs []*transfer, indexes []int, results []bool) {
	if len(indexes) == 1 {
		tx := txs[indexes[0]]
		results[indexes[0]] = ed25519.VerifyWithOptions(tx.publicKey(), tx.message(), tx.signature(), zip215)
		return
	}
	batch := ed25519.NewBatchVerifierWithCapacity(len(indexes)).ForceNoPublicKeyExpansion()
	for _, index := range indexes {
		tx := txs[index]
		batch.AddWithOptions(tx.publicKey(), tx.message(), tx.signature(), zip215)
	}
	_, each := batch.Verify(rand.Reader)
	for place, index := range indexes {
		results[index] = each[place]
	}
}

// inParallel calls the function for 0 to count-1, on all cores.
func inParallel(count int, work func(index int)) {
	if count == 1 {
		work(0)
		return
	}
	var group sync.WaitGroup
	workers := min(count, runtime.GOMAXPROCS(0))
	for worker := range workers {
		group.Go(func() {
			for index := worker; index < count; index += workers {
				work(index)
			}
		})
	}
	group.Wait()
}

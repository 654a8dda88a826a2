package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	dbm "github.com/cosmos/cosmos-db"
	"github.com/cosmos/iavl"
	iavldb "github.com/cosmos/iavl/db"
	"github.com/syndtr/goleveldb/leveldb/opt"
)

const (
	// The tree has two nodes for each account. The cache has room for all of them, and for those that blocks replace.
	cachedNodesPerAccount = 3
	cachedNodesBase       = 100_000
	// IAVL's index of "fast nodes" would be one more write for each account, and store.accounts already serves all reads.
	skipFastNodes = true
)

// An account is one leaf of the tree. The Cosmos SDK keeps the two fields in separate trees, which costs more.
type account struct {
	balance uint64
	// The nonce of the account's next transfer.
	nonce uint64
}

func (a account) encode() []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(make([]byte, 0, 16), a.balance), a.nonce)
}

func decodeAccount(value []byte) account {
	return account{balance: binary.BigEndian.Uint64(value), nonce: binary.BigEndian.Uint64(value[8:])}
}

// A store keeps the accounts in an IAVL tree, whose version 1 is the genesis state.
//
// A commit is written but not synced. CometBFT has synced the block by then, and replays it if the write is lost.
type store struct {
	database dbm.DB
	// Only the consensus connection uses the tree.
	tree *iavl.MutableTree

	// The mutex guards the committed state below.
	mutex    sync.RWMutex
	accounts map[address]account
	height   int64
	hash     []byte
}

func openDatabase(directory string) (*dbm.GoLevelDB, error) {
	// Hashes and keys cannot be compressed. The tree's keys ascend, so the tables rarely overlap and need no Bloom filter.
	options := &opt.Options{
		WriteBuffer:         16 * opt.MiB,
		CompactionTableSize: 16 * opt.MiB,
		BlockCacheCapacity:  32 * opt.MiB,
		Compression:         opt.NoCompression,
	}
	return dbm.NewGoLevelDBWithOpts("bank", directory, options)
}

func newTree(database dbm.DB, cachedNodes int) *iavl.MutableTree {
	return iavl.NewMutableTree(iavldb.NewWrapper(database), cachedNodes, skipFastNodes, iavl.NewNopLogger())
}

// createStore writes the genesis state.
func createStore(directory string, accounts map[address]account) error {
	database, err := openDatabase(directory)
	if err != nil {
		return err
	}
	defer database.Close()
	tree := newTree(database, 0)
	if err := setAll(tree, accounts); err != nil {
		return err
	}
	if _, _, err := tree.SaveVersion(); err != nil {
		return err
	}
	// Otherwise each validator would compact its copy during a run.
	if err := errors.Join(database.ForceCompact(nil, nil), database.Close()); err != nil {
		return err
	}
	// Opening the database again deletes the tables that the compaction has replaced.
	reopened, err := openDatabase(directory)
	if err != nil {
		return err
	}
	return reopened.Close()
}

// openStore reads the whole state into memory, so that a run starts with warm caches.
func openStore(directory string) (*store, error) {
	database, err := openDatabase(directory)
	if err != nil {
		return nil, err
	}
	uncached := newTree(database, 0)
	if _, err := uncached.Load(); err != nil {
		return nil, err
	}
	size := int(uncached.Size())
	if size == 0 {
		return nil, fmt.Errorf("%s has no accounts. Copy bank.db from the output of the command workload into it", directory)
	}
	tree := newTree(database, cachedNodesBase+cachedNodesPerAccount*size)
	version, err := tree.Load()
	if err != nil {
		return nil, err
	}
	accounts := make(map[address]account, size)
	_, err = tree.Iterate(func(key, value []byte) bool {
		accounts[address(key)] = decodeAccount(value)
		return false
	})
	return &store{database: database, tree: tree, accounts: accounts, height: version - 1, hash: tree.Hash()}, err
}

// setAll writes accounts in the order of their addresses, because the tree's shape depends on the order of insertions.
func setAll(tree *iavl.MutableTree, accounts map[address]account) error {
	for _, key := range slices.SortedFunc(maps.Keys(accounts), func(a, b address) int { return bytes.Compare(a[:], b[:]) }) {
		if _, err := tree.Set(key[:], accounts[key].encode()); err != nil {
			return err
		}
	}
	return nil
}

// account returns the committed state of an account. An unknown account has no funds.
func (s *store) account(key address) account {
	s.mutex.RLock()
	defer s.mutex.RUnlock()
	return s.accounts[key]
}

// head returns the height and the root hash of the committed state.
func (s *store) head() (int64, []byte) {
	s.mutex.RLock()
	defer s.mutex.RUnlock()
	return s.height, s.hash
}

// stage applies a block's changes to the tree in memory, and returns the new root hash.
func (s *store) stage(changed map[address]account) ([]byte, error) {
	if err := setAll(s.tree, changed); err != nil {
		return nil, err
	}
	return s.tree.WorkingHash(), nil
}

// commit writes the staged changes as the next version.
func (s *store) commit(changed map[address]account) error {
	hash, version, err := s.tree.SaveVersion()
	if err != nil {
		return err
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	maps.Copy(s.accounts, changed)
	s.height, s.hash = version-1, hash
	return nil
}

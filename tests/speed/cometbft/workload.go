package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// No run can use up this balance, and the supply of 2^32 accounts still fits into 64 bits.
const initialBalance = 1<<32 - 1

// A workload has the shape of that of `quorate bench`. The accounts take turns, and each always uses the same connection.
// It pays one unit to the next account on that connection.
type workload struct {
	accounts    int
	connections int
	// The number of transfers for each connection.
	transfers int
}

// keyOf returns the key of a numbered account. Everybody can derive these keys.
func keyOf(number int) ed25519.PrivateKey {
	seed := make([]byte, ed25519.SeedSize)
	binary.BigEndian.PutUint64(seed, uint64(number))
	return ed25519.NewKeyFromSeed(seed)
}

// write creates the directory, with the genesis state in bank.db and the transfers of connection I in transfers-I.
func (w workload) write(directory string) error {
	if w.connections < 1 || w.transfers < 0 || w.accounts < 1 || w.accounts%w.connections != 0 {
		return errors.New("--accounts must be a positive multiple of --connections, and --transfers cannot be negative")
	}
	if err := os.Mkdir(directory, 0o755); err != nil {
		return err
	}
	keys := make([]ed25519.PrivateKey, w.accounts)
	inParallel(len(keys), func(number int) { keys[number] = keyOf(number) })
	genesis := make(map[address]account, len(keys))
	for _, key := range keys {
		genesis[addressOf(key)] = account{balance: initialBalance}
	}
	if err := createStore(directory, genesis); err != nil {
		return err
	}
	for connection := range w.connections {
		path := filepath.Join(directory, fmt.Sprintf("transfers-%d", connection))
		if err := os.WriteFile(path, w.sign(keys, connection), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// sign returns the transfers of one connection, back to back.
func (w workload) sign(keys []ed25519.PrivateKey, connection int) []byte {
	signed := make([]byte, w.transfers*transferBytes)
	inParallel(w.transfers, func(place int) {
		number := place*w.connections + connection
		receiver := addressOf(keys[(number+w.connections)%w.accounts])
		tx := signTransfer(keys[number%w.accounts], receiver, uint64(number/w.accounts), 1)
		copy(signed[place*transferBytes:], tx[:])
	})
	return signed
}

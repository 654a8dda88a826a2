package main

import (
	"encoding/binary"

	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// The layout of a transfer. Padding after the amount gives it the size of a Quorate transfer.
const (
	receiverOffset  = 32
	nonceOffset     = 64
	amountOffset    = 72
	signatureOffset = transferBytes - ed25519.SignatureSize
	transferBytes   = 212
)

// An address is an account's Ed25519 public key.
type address [ed25519.PublicKeySize]byte

// A transfer is a signed transaction. The signature covers all bytes before it.
type transfer [transferBytes]byte

// parseTransfer returns a view of the bytes, or nil if their length is wrong.
func parseTransfer(raw []byte) *transfer {
	if len(raw) != transferBytes {
		return nil
	}
	return (*transfer)(raw)
}

func signTransfer(key ed25519.PrivateKey, receiver address, nonce, amount uint64) *transfer {
	var tx transfer
	sender := addressOf(key)
	copy(tx[:], sender[:])
	copy(tx[receiverOffset:], receiver[:])
	binary.BigEndian.PutUint64(tx[nonceOffset:], nonce)
	binary.BigEndian.PutUint64(tx[amountOffset:], amount)
	copy(tx.signature(), ed25519.Sign(key, tx.message()))
	return &tx
}

func addressOf(key ed25519.PrivateKey) address { return address(key[ed25519.SeedSize:]) }

func (tx *transfer) sender() address   { return address(tx.publicKey()) }
func (tx *transfer) receiver() address { return address(tx[receiverOffset:]) }
func (tx *transfer) nonce() uint64     { return binary.BigEndian.Uint64(tx[nonceOffset:]) }
func (tx *transfer) amount() uint64    { return binary.BigEndian.Uint64(tx[amountOffset:]) }
func (tx *transfer) publicKey() []byte { return tx[:receiverOffset] }
func (tx *transfer) message() []byte   { return tx[:signatureOffset] }
func (tx *transfer) signature() []byte { return tx[signatureOffset:] }

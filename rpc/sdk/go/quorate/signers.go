package quorate

import (
	"cmp"
	"context"
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"slices"

	"quorate.invalid/sdk/go/api"
)

const nilSigner = "a signer is nil. Check the error of the call that loaded its key"

// KeyKind is the kind of a key.
type KeyKind string

// The kinds of keys. All except Ed25519 need protocol version 3.
const (
	Ed25519   KeyKind = "ed25519"
	Secp256k1 KeyKind = "secp256k1"
	P256      KeyKind = "p256"
	Passkey   KeyKind = "passkey"
)

// SignFunc signs the result of [SigningInput], and must be safe for concurrent use. It sets the field Signature, which for
// ECDSA can be DER with a high s. For a passkey, it also sets AuthenticatorData and ClientData.
type SignFunc func(ctx context.Context, input []byte) (api.KeySignature, error)

// Signer is a key that signs transactions. It is safe for concurrent use, and printing it reveals no secret.
type Signer struct {
	address Address
	sign    func(ctx context.Context, message []byte) (api.KeySignature, error)
	secret  func() secretKey // This is nil unless the key is in memory. No formatter can look into a function.
}

type secretKey struct {
	Kind KeyKind
	Seed api.Bytes
}

// NewSigner uses an Ed25519 or P-256 key of the standard library, an HSM or a key service. It must be safe for concurrent use.
// The key makes a test signature first.
func NewSigner(key crypto.Signer) (*Signer, error) {
	if key == nil {
		return nil, newError(ErrInvalidInput, nilSigner)
	}
	public := key.Public()
	encoded, err := x509.MarshalPKIXPublicKey(public)
	if err != nil {
		return nil, newError(ErrInvalidInput, "cannot use the key: %w. For secp256k1, use NewCallbackSigner", err)
	}
	hash := crypto.SHA256
	if _, ok := public.(ed25519.PublicKey); ok {
		hash = 0
	}
	return NewCallbackSigner(encoded, "", func(_ context.Context, input []byte) (api.KeySignature, error) {
		signature, err := key.Sign(rand.Reader, input, hash)
		return api.KeySignature{Signature: signature}, err
	})
}

// NewCallbackSigner uses a key of any kind behind a function. The public key and the kind are those of [KeyName].
// The key makes a test signature first, with a context that is never cancelled. For a passkey, that shows a prompt, so
// store the signer's address and use [NewPasskeySigner] afterwards.
func NewCallbackSigner(public []byte, kind KeyKind, sign SignFunc) (*Signer, error) {
	address, err := KeyName(public, kind)
	if err != nil {
		return nil, err
	}
	key, err := offline[struct{ Kind KeyKind }]("address", object{"address": address})
	if err != nil {
		return nil, err
	}
	signer := callbackSigner(address, key.Kind, sign)
	if err := signer.test(); err != nil {
		return nil, newError(ErrSigner, "the key failed its test signature: %w", err)
	}
	return signer, nil
}

// NewPasskeySigner uses a passkey whose address you have stored after [NewCallbackSigner] tested it. It shows no prompt.
func NewPasskeySigner(address Address, sign SignFunc) (*Signer, error) {
	key, err := offline[struct{ Kind KeyKind }]("address", object{"address": address})
	if err != nil {
		return nil, err
	}
	if key.Kind != Passkey {
		return nil, newError(ErrInvalidInput, "%s is not the address of a passkey. Use NewCallbackSigner", address.Hex())
	}
	return callbackSigner(address, Passkey, sign), nil
}

func callbackSigner(address Address, kind KeyKind, sign SignFunc) *Signer {
	return &Signer{address: address, sign: func(ctx context.Context, message []byte) (api.KeySignature, error) {
		input, err := SigningInput(kind, message)
		if err != nil {
			return api.KeySignature{}, err
		}
		return sign(ctx, input)
	}}
}

// test verifies a test signature, so that nobody gets the address of a key that could never spend its money.
func (s *Signer) test() error {
	message, err := offline[string]("test_message", object{})
	if err != nil {
		return err
	}
	signatures, err := s.signAll(context.Background(), []string{message})
	if err != nil {
		return err
	}
	_, err = offline[bool]("check_test_signature", object{"signature": signatures[0]})
	return err
}

// GenerateKey creates a new key in memory.
func GenerateKey(kind KeyKind) (*Signer, error) { return KeyFromSeed(kind, randomBytes(32)) }

// ImportKey reads an unencrypted PKCS#8 or SEC1 key in PEM or DER form, for which the kind can be empty. With
// [Secp256k1], it also reads the 64 hexadecimal digits that a wallet exports.
func ImportKey(content []byte, kind KeyKind) (*Signer, error) {
	key, err := isolated[secretKey]("import_secret", object{"file": api.Bytes(content), "kind": optional(kind)})
	if err != nil {
		return nil, err
	}
	return KeyFromSeed(key.Kind, key.Seed)
}

// KeyFromSeed uses a secret key of 32 bytes.
func KeyFromSeed(kind KeyKind, seed []byte) (signer *Signer, err error) {
	key := secretKey{kind, slices.Clone(seed)}
	if kind == Ed25519 && len(seed) == ed25519.SeedSize {
		// Go signs faster than the core does, and in parallel.
		private := ed25519.NewKeyFromSeed(seed)
		signer = &Signer{sign: func(_ context.Context, message []byte) (api.KeySignature, error) {
			return api.KeySignature{Signature: ed25519.Sign(private, message)}, nil
		}}
		signer.address, err = KeyName([]byte(hex.EncodeToString(private.Public().(ed25519.PublicKey))), "")
	} else {
		signer = &Signer{sign: key.sign}
		signer.address, err = offline[Address]("public_key", object{"kind": kind, "seed": key.Seed})
	}
	if err != nil {
		return nil, err
	}
	signer.secret = func() secretKey { return key }
	return signer, nil
}

func (k secretKey) sign(_ context.Context, message []byte) (api.KeySignature, error) {
	signatures, err := offline[[1]api.Bytes]("sign", object{"kind": k.Kind, "seed": k.Seed, "messages": []api.Bytes{message}})
	return api.KeySignature{Signature: signatures[0]}, err
}

// Address returns the key's name, which is the address of the account that was created with it.
func (s *Signer) Address() Address {
	if s == nil {
		return Address{} // The call that uses the signer reports the mistake.
	}
	return s.address
}

// Sign signs a transaction's signing bytes, for [Assemble] or [TransactionFile.Attach].
func (s *Signer) Sign(ctx context.Context, message []byte) (api.KeySignature, error) {
	if s == nil {
		return api.KeySignature{}, newError(ErrInvalidInput, nilSigner)
	}
	signatures, err := s.signAll(ctx, []string{hex.EncodeToString(message)})
	if err != nil {
		return api.KeySignature{}, newError(ErrSigner, "the signer of the key %s failed: %w", s.address.Hex(), err)
	}
	return signatures[0], nil
}

// signAll signs hexadecimal messages on another goroutine, because a [crypto.Signer] cannot be cancelled. A panic becomes
// an error, because only the core knows whether earlier transactions of the call are under way.
func (s *Signer) signAll(ctx context.Context, messages []string) ([]api.KeySignature, error) {
	signatures := make([]api.KeySignature, len(messages))
	done := make(chan error, 1)
	go func() {
		var err error
		defer func() {
			if cause := recover(); cause != nil {
				err = fmt.Errorf("it panicked: %v", cause)
			}
			done <- cmp.Or(err, ctx.Err())
		}()
		for index := 0; index < len(messages) && err == nil && ctx.Err() == nil; index++ {
			signatures[index], err = s.sign(ctx, Must(hex.DecodeString(messages[index])))
			signatures[index].Key = s.address.Hex()
		}
	}()
	select {
	case err := <-done:
		return signatures, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func randomBytes(count int) api.Bytes {
	random := make([]byte, count)
	rand.Read(random)
	return random
}

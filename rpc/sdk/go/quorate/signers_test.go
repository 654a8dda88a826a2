package quorate

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"quorate.invalid/sdk/go/api"
)

func TestEachKindOfKeySignsAValidTransaction(t *testing.T) {
	standard := Must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	signers := []*Signer{Must(NewSigner(standard)), Must(GenerateKey(Ed25519)), Must(GenerateKey(Secp256k1))}
	expectEqual(t, Must(ImportKey(Must(x509.MarshalPKCS8PrivateKey(standard)), "")).Address(), signers[0].Address())
	for _, signer := range signers {
		encoded := Must(Encode(testChain, signer.Address(), 7, anySteps))
		signature := Must(signer.Sign(t.Context(), Must(hex.DecodeString(encoded.SigningBytes))))
		assembled := Must(Assemble(testChain, encoded.Body, signature))
		expectEqual(t, Must(Decode(testChain, Must(hex.DecodeString(assembled.Tx)))).Signers[0], signer.Address().Hex())
	}
}

func TestATransactionFileCollectsSignaturesOffline(t *testing.T) {
	key, other := Must(GenerateKey(Ed25519)), Must(GenerateKey(Ed25519))
	file := Must(silentClient(t, key, nil).Account(key).Prepare(t.Context(), anySteps))
	signed := Must(Must(file.RemoveSignature(key.Address().Hex())).Sign(t.Context(), other))
	attached := Must(file.Attach(Must(other.Sign(t.Context(), Must(hex.DecodeString(file.Content.SigningBytes))))))
	expectEqual(t, len(signed.Content.Signers), 1)
	expectEqual(t, Must(file.Merge(signed)).Text, attached.Text)
}

func TestANilSignerIsInvalidInput(t *testing.T) {
	key := Must(GenerateKey(Ed25519))
	client := silentClient(t, key, func() { t.Error("a transaction was submitted") })
	_, err := client.Account(nil).Transfer(t.Context(), key.Address(), Native().Units(1), "")
	expectError(t, err, ErrInvalidInput)
	_, err = client.Account(key).Send(t.Context(), anySteps, CoSigners(nil))
	expectError(t, err, ErrInvalidInput)
	var missing *Signer
	_, err = missing.Sign(t.Context(), []byte("a"))
	expectError(t, err, ErrInvalidInput)
	expectError(t, missing.Save(filepath.Join(t.TempDir(), "key.json")), ErrInvalidInput)
}

func TestAKeyFileIsPrivateAndNeverOverwritten(t *testing.T) {
	key, path := Must(GenerateKey(Ed25519)), filepath.Join(t.TempDir(), "key.json")
	expectEqual(t, key.Save(path), nil)
	expectError(t, Must(GenerateKey(Ed25519)).Save(path), ErrInvalidInput, os.ErrExist)
	expectEqual(t, Must(LoadKey(path, nil)).Address(), key.Address())
	expectEqual(t, len(Must(os.ReadDir(filepath.Dir(path)))), 1)
	expectEqual(t, os.Chmod(path, 0o644), nil)
	_, err := LoadKey(path, nil)
	expectError(t, err, ErrSigner)
}

func TestAPKCS11KeyFileNamesTheAlternative(t *testing.T) {
	const text = `{"kind":"account","public":%q,"pkcs11":{"module":"/hsm.so","token":"bank","label":"a"}}`
	path := filepath.Join(t.TempDir(), "key.json")
	expectEqual(t, os.WriteFile(path, fmt.Appendf(nil, text, Must(GenerateKey(Ed25519)).Address().Hex()), 0o600), nil)
	_, err := LoadKey(path, nil)
	expectEqual(t, strings.Contains(expectError(t, err, ErrSigner).Message, "NewSigner"), true)
}

func TestSecretsAreNotPrinted(t *testing.T) {
	const secret = "swordfish-swordfish-swordfish-32"
	t.Setenv("no_proxy", "*")
	config := Config{URLs: []string{"https://node.invalid"}, Token: secret, TrustNodes: true}
	client, key := Must(NewClient(config)), Must(KeyFromSeed(Ed25519, []byte(secret)))
	var printed bytes.Buffer
	for _, value := range []any{config, client, key, client.Account(key), KeyOptions{Passphrase: secret}, api.Fields{"a": secret}, Proof(secret)} {
		fmt.Fprintf(&printed, "%v %+[1]v %#[1]v %[1]s\n", value)
		slog.New(slog.NewJSONHandler(&printed, nil)).Info("", "value", value)
	}
	expectEqual(t, strings.Contains(printed.String(), "swordfish"), false)
}

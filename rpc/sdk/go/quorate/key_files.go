package quorate

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"time"

	"quorate.invalid/sdk/go/api"
	"quorate.invalid/sdk/go/internal/core"
)

const (
	keyFileBytesMax    = 4096
	passphraseBytesMax = 16 << 10
	signatureBytesMax  = 1024
	commandTimeout     = 2 * time.Minute
)

// KeyOptions has the options of [LoadKey].
type KeyOptions struct {
	Passphrase Secret // The passphrase. The default comes from QUORATE_PASSPHRASE_FILE or QUORATE_PASSPHRASE.
	Identity   bool   // Also accepts a validator's identity key, for [Client.SignTerms] and [Client.SignVaults].
}

type keyFile struct {
	secretKey
	Public    string
	Encrypted bool
	Command   []string
}

// LoadKey opens a key file of `quorate keys`. The options can be nil. A key file can name a command to run, so you must
// trust it. An encrypted file waits for [WarmUp]. A PKCS#11 file is not supported, so use [NewSigner] for an HSM.
func LoadKey(path string, options *KeyOptions) (*Signer, error) {
	options = cmp.Or(options, &KeyOptions{})
	content, err := readFile(path, keyFileBytesMax)
	if err != nil {
		return nil, err
	}
	if status, err := os.Stat(path); runtime.GOOS != "windows" && (err != nil || status.Mode()&0o077 != 0) {
		return nil, newError(ErrSigner, "the key file %s can be read by others. If nobody else has read it, run: chmod 600 %[1]s", path)
	}
	arguments := object{"file": api.Bytes(content), "identity": options.Identity}
	key, err := isolated[keyFile]("read_key_file", arguments)
	if key.Encrypted {
		if arguments["passphrase"], err = options.passphrase(); err == nil {
			core.AwaitCompiler(context.Background()) // Interpreting Argon2 would take much longer.
			key, err = isolated[keyFile]("read_key_file", arguments)
		}
	}
	switch {
	case err != nil:
		return nil, err
	case key.Seed != nil:
		return KeyFromSeed(key.Kind, key.Seed)
	case len(key.Command) > 0:
		return NewCallbackSigner([]byte(key.Public), "", SignWithCommand(key.Command[0], key.Command[1:]...))
	}
	return nil, newError(ErrSigner, "cannot open %s, because a PKCS#11 library needs cgo. Pass the token's crypto.Signer to NewSigner", path)
}

func (o *KeyOptions) passphrase() (string, error) {
	if path := os.Getenv("QUORATE_PASSPHRASE_FILE"); path != "" && o.Passphrase == "" {
		content, err := readFile(path, passphraseBytesMax)
		line, _, _ := strings.Cut(strings.TrimPrefix(string(content), "\ufeff"), "\n")
		return strings.TrimSuffix(line, "\r"), err
	}
	if passphrase := cmp.Or(string(o.Passphrase), os.Getenv("QUORATE_PASSPHRASE")); passphrase != "" {
		return passphrase, nil
	}
	return "", newError(ErrSigner, "the key file is encrypted. Set KeyOptions.Passphrase, QUORATE_PASSPHRASE or QUORATE_PASSPHRASE_FILE")
}

// Save creates a key file in plain text that only its owner can read. It never overwrites a file.
func (s *Signer) Save(path string) error { return s.save(path, object{}) }

// SaveEncrypted creates an encrypted key file, as [Signer.Save] does. It waits for [WarmUp].
func (s *Signer) SaveEncrypted(path string, passphrase Secret) error {
	core.AwaitCompiler(context.Background())
	return s.save(path, object{"passphrase": string(passphrase), "random": randomBytes(40)})
}

func (s *Signer) save(path string, arguments object) error {
	if s == nil || s.secret == nil {
		return newError(ErrInvalidInput, "cannot save a nil signer, or a key that is behind a crypto.Signer, a function or a command")
	}
	arguments["kind"], arguments["seed"] = s.secret().Kind, s.secret().Seed
	text, err := isolated[string]("write_key_file", arguments)
	if err != nil {
		return err
	}
	return writeFile(path, text, os.Link)
}

// SignWithCommand runs a program for each signature. It reads standard input, and prints the signature in binary, hex or
// base64 within two minutes.
func SignWithCommand(program string, arguments ...string) SignFunc {
	return func(ctx context.Context, input []byte) (api.KeySignature, error) {
		ctx, cancel := context.WithTimeout(ctx, commandTimeout)
		defer cancel()
		var printed signatureBuffer
		command := exec.CommandContext(ctx, program, arguments...)
		command.Stdin, command.Stdout, command.Stderr = bytes.NewReader(input), &printed, os.Stderr
		command.WaitDelay = time.Second
		// These variables unlock other keys.
		command.Env = slices.DeleteFunc(os.Environ(), func(entry string) bool {
			return strings.HasPrefix(entry, "QUORATE_PASSPHRASE") || strings.HasPrefix(entry, "QUORATE_PIN")
		})
		if err := command.Run(); err != nil {
			return api.KeySignature{}, fmt.Errorf("the signing command %q failed: %w", program, cmp.Or(ctx.Err(), err))
		}
		signature, err := offline[api.Bytes]("decode_signature", object{"printed": api.Bytes(printed)})
		return api.KeySignature{Signature: signature}, err
	}
}

type signatureBuffer []byte

func (b *signatureBuffer) Write(data []byte) (int, error) {
	if len(*b)+len(data) > signatureBytesMax {
		return 0, fmt.Errorf("it printed more than %d bytes", signatureBytesMax)
	}
	*b = append(*b, data...)
	return len(data), nil
}

package quorate

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
)

func readAtMost(source io.Reader, bytesMax int) ([]byte, error) {
	content, err := io.ReadAll(io.LimitReader(source, int64(bytesMax)+1))
	if len(content) > bytesMax {
		return nil, fmt.Errorf("it is longer than %d bytes", bytesMax)
	}
	return content, err
}

func readFile(path string, bytesMax int) (content []byte, err error) {
	file, err := os.Open(path)
	if err == nil {
		defer file.Close()
		content, err = readAtMost(file, bytesMax)
	}
	return content, fileError("read", path, err)
}

func fileError(action, path string, err error) error {
	if err == nil {
		return nil
	}
	return newError(ErrInvalidInput, "cannot %s %q: %w", action, path, err)
}

// writeFile writes a temporary file, and publishes it with [os.Rename] or, to overwrite nothing, with [os.Link].
// A crash leaves either the old or the new content. Only the owner can read the file.
func writeFile(path, content string, publish func(from, to string) error) error {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	file, err := os.OpenFile(filepath.Join(filepath.Dir(path), ".quorate-"+rand.Text()), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fileError("write", path, err)
	}
	defer os.Remove(file.Name())
	_, err = file.WriteString(content)
	if err = errors.Join(err, file.Sync(), file.Close()); err == nil {
		err = publish(file.Name(), path)
	}
	if err != nil || runtime.GOOS == "windows" {
		return fileError("write", path, err)
	}
	directory, err := os.Open(filepath.Dir(path))
	if err == nil {
		err = errors.Join(directory.Sync(), directory.Close())
	}
	return fileError("write", path, err)
}

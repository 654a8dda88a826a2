// The top-level domain "invalid" is reserved, so nobody can publish another module under this path.
module quorate.invalid/sdk

go 1.27.0

require (
	github.com/tetratelabs/wazero v1.12.0
	golang.org/x/sys v0.51.0
)

ignore ./typescript

package quorate

import (
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"strings"
	"testing"

	"quorate.invalid/sdk/go/api"
)

func TestSolidityValuesSurviveARoundTrip(t *testing.T) {
	const inputs = `"name":"f","inputs":[{"type":"int256[]"},{"type":"bytes2"},{"type":"tuple","components":[{"name":"a","type":"uint64"}]}]`
	abi := fmt.Appendf(nil, `[{"type":"function",%s,"outputs":[]},{"type":"error",%[1]s}]`, inputs)
	contract := Must(NewContract("0x"+strings.Repeat("11", 20), abi, nil))
	arguments := []any{[]any{-1, big.NewInt(math.MinInt64), Native().Units(5)}, [2]byte{1, 2}, map[string]uint64{"a": math.MaxUint64}}
	var step api.CallContractStep
	expectEqual(t, json.Unmarshal(Must(Must(contract.Step(Call{Function: "f", Args: arguments})).MarshalJSON()), &step), nil)
	decoded := Must(contract.Revert(step.Input))
	expectEqual(t, fmt.Sprint(decoded.Args), "map[0:{[-1 -9223372036854775808 5]} 1:{[1 2]} 2:{map[a:18446744073709551615]}]")

	for _, invalid := range []any{1.5, nil, (*big.Int)(nil), arguments} {
		arguments[0] = []any{invalid}
		_, err := contract.Step(Call{Function: "f", Args: arguments})
		expectError(t, err, ErrInvalidInput)
	}
}

func TestATokenRefusesAnAmountOfAnotherAsset(t *testing.T) {
	euro := Asset{ID: strings.Repeat("07", 32)}
	token := Must(NewContract("0xffffffff"+euro.ID[:32], nil, nil))
	Must(token.Step(Call{Function: "transfer", Args: []any{token, euro.Units(5)}}))
	_, err := token.Step(Call{Function: "transfer", Args: []any{token, Native().Units(5)}})
	expectError(t, err, ErrInvalidInput)
}

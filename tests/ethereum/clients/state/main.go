// Generates a large state, and computes its root with go-ethereum's StackTrie.
//
// It takes the number of slots, the address of a wallet to fund, and a directory. There it writes dump.jsonl as `geth dump`
// would, and header.json, which is a response to eth_getBlockByNumber. It prints the state's size and some of its slots.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"maps"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/rlp"
	"github.com/ethereum/go-ethereum/trie"
	"github.com/holiman/uint256"
)

const (
	accountCount = 5000
	// The first accounts are contracts. The first contract has half of the slots, and the others share the rest.
	contractCount = 1001
	blockNumber   = 1_000_000
)

// Each contract stores the second word of its input under the first.
var storingCode = common.FromHex("6020355f355500")

type dumpedAccount struct {
	Balance  string                 `json:"balance"`
	Nonce    uint64                 `json:"nonce"`
	Root     common.Hash            `json:"root"`
	CodeHash common.Hash            `json:"codeHash"`
	Code     hexutil.Bytes          `json:"code,omitempty"`
	Storage  map[common.Hash]string `json:"storage,omitempty"`
	Address  common.Address         `json:"address"`
	Key      common.Hash            `json:"key"`
}

type slot struct {
	Address common.Address `json:"address"`
	Key     common.Hash    `json:"key"`
	Value   common.Hash    `json:"value"`
}

// leaf is an entry of a Merkle-Patricia trie.
type leaf struct {
	path  common.Hash
	value []byte
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func rootOf(leaves []leaf) common.Hash {
	slices.SortFunc(leaves, func(one, other leaf) int { return one.path.Cmp(other.path) })
	stack := trie.NewStackTrie(nil)
	for _, leaf := range leaves {
		check(stack.Update(leaf.path[:], leaf.value))
	}
	return stack.Hash()
}

func addressOf(account int) common.Address {
	return common.BytesToAddress(crypto.Keccak256(fmt.Appendf(nil, "account %d", account)))
}

func slotCount(contract, total int) int {
	each := total / 2 / (contractCount - 1)
	if contract == 0 {
		return total - each*(contractCount-1)
	}
	return each
}

// slotOf returns a slot whose key is a hash, as in a Solidity mapping. Its value has 1 to 32 bytes.
func slotOf(contract, index int) (key, value common.Hash) {
	key = crypto.Keccak256Hash(fmt.Appendf(nil, "slot %d of %d", index, contract))
	value = common.BytesToHash(key[:1+index%32])
	value[31] |= 1
	return key, value
}

func makeAccount(index int, address common.Address, totalSlots int) (dumpedAccount, leaf) {
	balance := uint256.NewInt(1e18 + uint64(index))
	account := dumpedAccount{Balance: balance.Dec(), Nonce: 1, Address: address, Key: crypto.Keccak256Hash(address[:])}
	var leaves []leaf
	if index < contractCount {
		// The suffix gives each contract its own code.
		account.Code = slices.Concat(storingCode, address[:])
		account.Storage = map[common.Hash]string{}
		for slot := range slotCount(index, totalSlots) {
			key, value := slotOf(index, slot)
			trimmed := common.TrimLeftZeroes(value[:])
			account.Storage[key] = common.Bytes2Hex(trimmed)
			leaves = append(leaves, leaf{crypto.Keccak256Hash(key[:]), must(rlp.EncodeToBytes(trimmed))})
		}
	}
	account.Root = rootOf(leaves)
	account.CodeHash = crypto.Keccak256Hash(account.Code)
	stored := types.StateAccount{Nonce: account.Nonce, Balance: balance, Root: account.Root, CodeHash: account.CodeHash[:]}
	return account, leaf{account.Key, must(rlp.EncodeToBytes(&stored))}
}

// writeDump writes the accounts in the order of their hashed addresses, and returns the state root.
func writeDump(path string, totalSlots int, wallet common.Address) common.Hash {
	addresses := []common.Address{}
	for index := range accountCount - 1 {
		addresses = append(addresses, addressOf(index))
	}
	addresses = append(addresses, wallet)
	indexes := map[common.Hash]int{}
	for index, address := range addresses {
		indexes[crypto.Keccak256Hash(address[:])] = index
	}

	file := must(os.Create(path))
	output := bufio.NewWriter(file)
	rootLine := func(root common.Hash) []byte { return fmt.Appendf(nil, "{\"root\":\"%s\"}\n", root.Hex()) }
	// The root comes first, but is known last.
	must(output.Write(rootLine(common.Hash{})))
	var leaves []leaf
	for _, key := range slices.SortedFunc(maps.Keys(indexes), common.Hash.Cmp) {
		account, leaf := makeAccount(indexes[key], addresses[indexes[key]], totalSlots)
		check(json.NewEncoder(output).Encode(account))
		leaves = append(leaves, leaf)
	}
	check(output.Flush())
	root := rootOf(leaves)
	must(file.WriteAt(rootLine(root), 0))
	check(file.Close())
	return root
}

func writeHeader(path string, root common.Hash) {
	header := &types.Header{
		UncleHash:   types.EmptyUncleHash,
		Root:        root,
		TxHash:      types.EmptyTxsHash,
		ReceiptHash: types.EmptyReceiptsHash,
		Difficulty:  big.NewInt(1),
		Number:      big.NewInt(blockNumber),
		GasLimit:    30_000_000,
		Time:        uint64(time.Now().Unix()),
	}
	var fields map[string]any
	check(json.Unmarshal(must(json.Marshal(header)), &fields))
	// A node omits the fields of later forks.
	maps.DeleteFunc(fields, func(_ string, value any) bool { return value == nil })
	check(os.WriteFile(path, must(json.Marshal(map[string]any{"jsonrpc": "2.0", "id": 1, "result": fields})), 0o644))
}

func main() {
	totalSlots, wallet, directory := must(strconv.Atoi(os.Args[1])), common.HexToAddress(os.Args[2]), os.Args[3]
	root := writeDump(filepath.Join(directory, "dump.jsonl"), totalSlots, wallet)
	writeHeader(filepath.Join(directory, "header.json"), root)

	var samples []slot
	for _, contract := range []int{0, 1, contractCount - 1} {
		count := slotCount(contract, totalSlots)
		for index := 0; index < count; index += 1 + count/20 {
			key, value := slotOf(contract, index)
			samples = append(samples, slot{addressOf(contract), key, value})
		}
	}
	summary := map[string]any{"root": root, "accounts": accountCount, "contracts": contractCount, "samples": samples}
	check(json.NewEncoder(os.Stdout).Encode(summary))
}

package quorate

import (
	"quorate.invalid/sdk/go/api"
)

const serviceAddress = "0x51756f7261746500000000000000000000000003"

// Committed is a committed transaction with its ID, Height, Index, TimestampMs, Transaction and Receipt.
type Committed struct{ api.TransactionAnswer }

// Receipt is the result of sending a transaction.
type Receipt struct {
	Committed
	Repeated bool `json:"repeated"` // Whether an earlier call with the same idempotency key had already made the payment.
}

// Succeeded reports whether all steps succeeded. Otherwise none took effect.
func (c Committed) Succeeded() bool { return c.Receipt.Status == api.OutcomeSuccess }

// Movements returns every amount that the transaction transferred, minted, burned or moved in a contract call.
func (c Committed) Movements() ([]api.Movement, error) {
	return offline[[]api.Movement]("movements", object{"transaction": c.Transaction, "receipt": c.Receipt})
}

// Actions returns the forced transfers, changes of holds and other actions that explain the movements.
func (c Committed) Actions() ([]api.Action, error) {
	return offline[[]api.Action]("actions", object{"sender": c.Transaction.Account, "events": c.Receipt.Events})
}

// GasUsed returns the gas that the transaction's contract calls used.
func (c Committed) GasUsed() (gas uint64) {
	for _, event := range c.Receipt.Events {
		switch event := event.Value.(type) {
		case *api.ContractRanEvent:
			gas += event.GasUsed
		case *api.ContractFailedEvent:
			gas += event.GasUsed
		}
	}
	return gas
}

// Logs returns the logs that contracts emitted, in order. [Contract.Logs] decodes them.
func (c Committed) Logs() (logs []api.Log) {
	for _, event := range c.Receipt.Events {
		if ran, ok := event.Value.(*api.ContractRanEvent); ok {
			logs = append(logs, ran.Logs...)
		}
	}
	return logs
}

// Replies returns the replies of the chain's service to the transaction's operations, in order.
func (c Committed) Replies() (replies [][]byte) {
	for _, log := range c.Logs() {
		if log.Address == serviceAddress {
			replies = append(replies, log.Data)
		}
	}
	return replies
}

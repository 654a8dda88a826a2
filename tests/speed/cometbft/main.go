// This program is CometBFT with one more built-in application, "bank", which does the work of a Quorate transfer.
// compare.py runs it, and docs/reference/comparison.md describes the method.
//
// app.go is the ABCI application. It verifies signatures with verifier.go, and keeps accounts in the Merkle tree of
// store.go. workload.go creates the initial state and the signed transfers, whose format is in transfer.go.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"

	"github.com/cometbft/cometbft/cmd/cometbft/commands"
	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/libs/cli"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
	"github.com/cometbft/cometbft/proxy"
	"github.com/spf13/cobra"
)

const (
	// The heap may grow by this percentage between two collections, which trades memory for CPU time.
	gcPercent = 400
	// The collector runs more often when the heap nears the sum of these sizes.
	heapBaseBytes       = 1 << 30
	heapBytesPerAccount = 2 << 10
)

// newNode creates a node with the application that the setting proxy_app names.
func newNode(settings *config.Config, logger log.Logger) (*node.Node, error) {
	debug.SetGCPercent(gcPercent)
	if settings.ProxyApp != "bank" {
		return node.DefaultNewNode(settings, logger)
	}
	state, err := openStore(settings.DBDir())
	if err != nil {
		return nil, err
	}
	debug.SetMemoryLimit(heapBaseBytes + heapBytesPerAccount*int64(len(state.accounts)))
	nodeKey, err := p2p.LoadOrGenNodeKey(settings.NodeKeyFile())
	if err != nil {
		return nil, err
	}
	return node.NewNode(
		settings,
		privval.LoadOrGenFilePV(settings.PrivValidatorKeyFile(), settings.PrivValidatorStateFile()),
		nodeKey,
		// Unlike the default local client, this one lets CheckTx run while a block executes.
		proxy.NewConnSyncLocalClientCreator(newBank(state)),
		node.DefaultGenesisDocProviderFunc(settings),
		config.DefaultDBProvider,
		node.DefaultMetricsProvider(settings.Instrumentation),
		logger,
	)
}

func workloadCommand() *cobra.Command {
	var load workload
	command := &cobra.Command{
		Use:   "workload DIRECTORY",
		Short: "Create the bank application's initial state and signed transfers in a new directory",
		Args:  cobra.ExactArgs(1),
		// The root command's hook would create a node's home directory.
		PersistentPreRun: func(*cobra.Command, []string) { debug.SetGCPercent(gcPercent) },
		RunE:             func(_ *cobra.Command, arguments []string) error { return load.write(arguments[0]) },
	}
	command.Flags().IntVar(&load.accounts, "accounts", 2000, "the number of accounts, which is a multiple of --connections")
	command.Flags().IntVar(&load.connections, "connections", 4, "the number of client connections, each with its own file")
	command.Flags().IntVar(&load.transfers, "transfers", 10000, "the number of transfers for each connection")
	return command
}

func main() {
	root := commands.RootCmd
	root.AddCommand(commands.TestnetFilesCmd, commands.ShowNodeIDCmd, commands.VersionCmd)
	root.AddCommand(commands.NewRunNodeCmd(newNode), workloadCommand())
	home := filepath.Join(os.Getenv("HOME"), config.DefaultCometDir)
	if err := cli.PrepareBaseCmd(root, "CMT", home).Execute(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

/** The TypeScript SDK for Quorate. Start with {@link Client}. */
export { Account, type Payment, type SendOptions } from "./account.js";
export type * as api from "./api.js";
export { Client, type ClientOptions, type EventOptions, type StreamOptions } from "./client.js";
export * as encoding from "./encoding.js";
export * from "./errors.js";
export { type Checkpoint, FileCheckpoint } from "./checkpoints.js";
export type { NodeOptions, TlsOptions } from "./platform.js";
export { Proof, type ProvenResponse } from "./proof.js";
export { Committed, Receipt, TransactionEvent, type Transfer } from "./records.js";
export { Assertion, type KeyKind } from "./signatures.js";
export { LocalSigner, Signer } from "./signers.js";
export { type Movement, Statement, type StatementOptions } from "./statement.js";
export * as steps from "./steps.js";
export { Description, TransactionFile } from "./transaction-file.js";
export { Address, type AddressLike, Amount, Asset } from "./values.js";
export { type Eip1193Provider, type Passkey, PasskeySigner, WalletSigner } from "./wallets.js";

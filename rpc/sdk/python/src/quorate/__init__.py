"""The Python SDK for Quorate. Start with `Client` or `AsyncClient`."""

from . import api, encoding, errors, steps
from ._async_client import AsyncAccount, AsyncClient, AsyncReceipt
from ._async_private import AsyncCollection, AsyncVault
from ._async_solidity import AsyncContract
from ._checkpoints import Checkpoint, FileCheckpoint
from ._client import Account, Client, Receipt
from ._decoded import Decoded, DecodedLog, ProvenCode, ProvenLogs, Variable
from ._http import Node
from ._private import Collection, Vault
from ._private_records import DisclosedRecord, Disclosure, Erasure, Fields, PrivateRecord, StoredRecord, UnexaminedRecord
from ._proofs import Proof
from ._records import AssetMovement, Event, Payment
from ._requests import PaymentRequest, PaymentReview, ReferenceState, RequestedPayment, RequestReview
from ._signatures import Assertion, KeyKind
from ._signers import CallbackSigner, CommandSigner, LocalSigner, Pkcs11Signer, Signer
from ._solidity import Contract
from ._statements import Movement, Statement
from ._transaction_file import Approval, Approvals, Description, TransactionFile
from ._values import Address, AddressLike, Amount, Asset
from .errors import QuorateError

__all__ = [
    "Account",
    "Address",
    "AddressLike",
    "Amount",
    "Approval",
    "Approvals",
    "Assertion",
    "Asset",
    "AssetMovement",
    "AsyncAccount",
    "AsyncClient",
    "AsyncCollection",
    "AsyncContract",
    "AsyncReceipt",
    "AsyncVault",
    "CallbackSigner",
    "Checkpoint",
    "Client",
    "Collection",
    "CommandSigner",
    "Contract",
    "Decoded",
    "DecodedLog",
    "Description",
    "DisclosedRecord",
    "Disclosure",
    "Erasure",
    "Event",
    "Fields",
    "FileCheckpoint",
    "KeyKind",
    "LocalSigner",
    "Movement",
    "Node",
    "Payment",
    "PaymentRequest",
    "PaymentReview",
    "Pkcs11Signer",
    "PrivateRecord",
    "Proof",
    "ProvenCode",
    "ProvenLogs",
    "QuorateError",
    "Receipt",
    "ReferenceState",
    "RequestReview",
    "RequestedPayment",
    "Signer",
    "Statement",
    "StoredRecord",
    "TransactionFile",
    "UnexaminedRecord",
    "Variable",
    "Vault",
    "api",
    "encoding",
    "errors",
    "steps",
]

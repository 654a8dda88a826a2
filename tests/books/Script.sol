// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// Runs the operations in its input. `Script.hex` is the output of `solc --optimize --no-cbor-metadata --bin`.
contract Script {
    enum Kind {
        Call,
        TryCall,
        Forge,
        Revert
    }

    event Transfer(address indexed from, address indexed to, uint256 value);

    receive() external payable {}

    /// Each operation is its kind, target, value and length, followed by that many bytes of input.
    fallback() external payable {
        for (uint256 start = 0; start < msg.data.length;) {
            (Kind kind, address target, uint256 value, uint256 length) = abi.decode(msg.data[start:], (Kind, address, uint256, uint256));
            bytes calldata input = msg.data[start + 128:start + 128 + length];
            start += 128 + length;
            require(kind != Kind.Revert);
            if (kind == Kind.Forge) {
                emit Transfer(abi.decode(input, (address)), target, value);
            } else {
                (bool succeeded,) = target.call{value: value}(input);
                require(succeeded || kind == Kind.TryCall);
            }
        }
    }
}

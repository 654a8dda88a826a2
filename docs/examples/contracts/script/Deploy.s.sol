// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Escrow} from "../contracts/Escrow.sol";
import {Shipments} from "../contracts/Shipments.sol";
import {Token} from "../contracts/Token.sol";

/// @dev The two Foundry cheatcodes that this script uses. With forge-std installed, inherit from `Script` instead.
interface Vm {
    function startBroadcast() external;
    function stopBroadcast() external;
}

/// @notice Deploys the three example contracts with `forge script`.
contract Deploy {
    Vm private constant VM = Vm(address(uint160(uint256(keccak256("hevm cheat code")))));

    function run() external returns (Token token, Escrow escrow, Shipments shipments) {
        VM.startBroadcast();
        token = new Token();
        escrow = new Escrow(token);
        shipments = new Shipments();
        VM.stopBroadcast();
    }
}

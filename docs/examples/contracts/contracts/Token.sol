// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";

/// @notice An ERC-20 token with a fixed supply of one million, which the deployer receives.
contract Token is ERC20 {
    constructor() ERC20("Example euro", "EUR") {
        _mint(msg.sender, 1_000_000 * 10 ** decimals());
    }
}

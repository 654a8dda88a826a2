// SPDX-License-Identifier: MIT
pragma solidity 0.8.39;

import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";

/// @notice The token that `quorate bench` transfers. The deployer receives the whole supply of 2^128 units.
contract Token is ERC20 {
    constructor() ERC20("Benchmark token", "BENCH") {
        _mint(msg.sender, 2 ** 128);
    }
}

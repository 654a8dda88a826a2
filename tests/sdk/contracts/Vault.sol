// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// The contract of the SDK and browser tests. `compile.mjs` writes its artifact, `Vault.json`.
contract Vault {
    struct Note {
        string text;
        int128 change;
        bytes4 tag;
    }

    event OwnershipTransferred(address indexed previousOwner, address indexed newOwner);
    event Deposited(address indexed holder, uint256 amount);
    event Noted(string indexed key, Note note, uint256[] numbers);
    error TooLarge(uint256 amount, uint256 limit);

    address public owner;
    uint256 public limit;
    mapping(address => uint256) public balances;
    mapping(string => Note) public notes;

    /// Without an owner, the constructor makes the common mistake of using `msg.sender`.
    constructor(address owner_, uint256 limit_) {
        require(limit_ > 0, "no limit");
        (owner, limit) = (owner_ == address(0) ? msg.sender : owner_, limit_);
        emit OwnershipTransferred(address(0), owner);
    }

    function deposit(uint256 amount) external payable {
        require(amount <= limit, TooLarge(amount, limit));
        balances[msg.sender] += amount;
        emit Deposited(msg.sender, amount);
    }

    function write(string calldata key, Note calldata note, uint256[] calldata numbers) external {
        notes[key] = note;
        emit Noted(key, note, numbers);
    }

    function mine() external view returns (uint256) {
        return balances[msg.sender];
    }
}

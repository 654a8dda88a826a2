// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// @notice Tracks shipments through fixed stages. Each stage is recorded once, in order, by the responsible party.
contract Shipments {
    enum Stage {
        None,
        Packed,
        Collected,
        Cleared,
        Delivered
    }

    uint256 public shipmentCount;
    mapping(uint256 id => Stage) public stageOf;
    mapping(uint256 id => mapping(Stage => address)) public responsible;

    /// @param document The hash of the stage's document, such as a bill of lading.
    event Reached(uint256 indexed id, Stage indexed stage, address indexed party, bytes32 document);

    error ZeroAddress();
    error UnknownShipment(uint256 id);
    error OutOfOrder(Stage current, Stage requested);
    error NotResponsible(address responsible);

    /// @notice Records that the caller has packed a new shipment, and names the party for each later stage.
    function pack(address carrier, address customs, address receiver, bytes32 document) external returns (uint256 id) {
        require(carrier != address(0) && customs != address(0) && receiver != address(0), ZeroAddress());
        id = ++shipmentCount;
        stageOf[id] = Stage.Packed;
        responsible[id][Stage.Collected] = carrier;
        responsible[id][Stage.Cleared] = customs;
        responsible[id][Stage.Delivered] = receiver;
        emit Reached(id, Stage.Packed, msg.sender, document);
    }

    /// @notice Records the next stage of a shipment.
    function advance(uint256 id, Stage stage, bytes32 document) external {
        Stage current = stageOf[id];
        require(current != Stage.None, UnknownShipment(id));
        require(uint8(stage) == uint8(current) + 1, OutOfOrder(current, stage));
        require(msg.sender == responsible[id][stage], NotResponsible(responsible[id][stage]));
        stageOf[id] = stage;
        emit Reached(id, stage, msg.sender, document);
    }
}

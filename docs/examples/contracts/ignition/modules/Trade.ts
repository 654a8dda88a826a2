import { buildModule } from "@nomicfoundation/hardhat-ignition/modules";

export default buildModule("Trade", (m) => {
  const token = m.contract("Token");
  const escrow = m.contract("Escrow", [token]);
  const shipments = m.contract("Shipments");
  return { token, escrow, shipments };
});

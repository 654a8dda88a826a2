# A test network of four validators in one namespace. To start it:
#
#   for bank in bank-a bank-b bank-c bank-d; do
#       quorate keys new --home $bank --name $bank --address $bank-p2p:26601
#       kubectl create secret generic $bank-keys --from-file=$bank/keys/consensus.json --from-file=$bank/keys/network.json
#   done
#   quorate genesis merge bank-?/card.json --account ADDRESS=1000000 --out genesis.json
#   kubectl create configmap genesis --from-file=genesis.json
#   kubectl apply -k docker/kubernetes/four
#   for bank in bank-a bank-b bank-c bank-d; do docker/kubernetes/hand-over.sh $bank $bank-validator-0; done
resources: [bank-a, bank-b, bank-c, bank-d, together.yaml]
patches:
  - path: apart.yaml
    target: { kind: StatefulSet }
  # The test network serves clients without a token.
  - patch: |
      - { op: replace, path: /spec/template/spec/initContainers/0/command/4, value: open }
      - { op: add, path: /spec/template/spec/containers/0/env/-, value: { name: QUORATE_RPC_OPEN, value: "true" } }
    target: { kind: StatefulSet }

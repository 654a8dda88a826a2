# Runs your organisation's vault on an observer of an existing network. docs/operating/containers.md has the steps.
#
#   docker compose -f docker/compose.vault.yml up -d
name: quorate-vault

services:
  vault:
    image: "${QUORATE_IMAGE:-quorate}"
    pull_policy: never
    init: true
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    logging: { driver: json-file, options: { max-size: 10m, max-file: "3" } }
    restart: unless-stopped
    stop_grace_period: 30s
    # Swap space could keep the contents of erased records.
    mem_limit: 2g
    memswap_limit: 2g
    # The records have their own volume, so that you can encrypt it and exclude it from backups.
    volumes: ["home:/quorate", "private:/private"]
    # The other members' vaults dial port 26700. An observer needs no inbound peer port.
    ports: ["26700:26700", "127.0.0.1:26600:26600"]

volumes:
  home:
  private:

# Alert rules for Quorate nodes. docs/operating/monitoring.md explains how to respond to each alert.
groups:
  - name: quorate
    rules:
      - alert: Halted
        expr: quorate_stalled_seconds > 10 or quorate_validators_needed - quorate_validators_present > 0 or quorate_quorum_split == 1
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} sees no quorum, or no commits although transactions are waiting. Run `quorate why` for the cause."
      - alert: NodeHalted
        expr: quorate_halted == 1 or quorate_record_lost == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has halted or has an incomplete vote log, so it does not vote. Run `quorate why` for the cause."
      - alert: NodeDown
        expr: up{job="quorate"} == 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}. Check that the node is running."
      - alert: ValidatorAbsent
        expr: quorate_validator_present == 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} reports that validator {{ $labels.validator }} ({{ $labels.name }}) is unreachable or does not vote."
      - alert: ValidatorNotVoting
        expr: quorate_validator_not_voting == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} reports that validator {{ $labels.validator }} ({{ $labels.name }}) is running but does not vote. Run `quorate why` for the cause."
      - alert: ValidatorDuplicated
        expr: quorate_validator_duplicated == 1
        labels: { severity: critical }
        annotations:
          summary: "Two copies of validator {{ $labels.validator }} ({{ $labels.name }}) are running. Stop one of them now, and then rotate its keys."
      - alert: DoubleSigning
        expr: quorate_evidence_unacknowledged > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has proof that a validator signed conflicting messages. Run `quorate why` for its name."
      - alert: ValidatorUndialable
        expr: quorate_validator_undialable == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} reports that the address of validator {{ $labels.validator }} ({{ $labels.name }}) cannot be dialled. Check its firewall and its registered address."
      - alert: ToleranceLost
        expr: quorate_tolerance_lost > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} reports that missing connections or too few relays have lowered the fault tolerance. Run `quorate why` for the validators."
      - alert: ValidatorDoesNotSign
        expr: quorate_validator_signed_blocks == 0 and on (instance) delta(quorate_height[10m]) > 100
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Validator {{ $labels.validator }} ({{ $labels.name }}) has signed none of the last 100 commit certificates."
      - alert: FallingBehind
        expr: quorate_highest_height - quorate_height > 100
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} blocks behind the validators."
      - alert: ViewChanges
        expr: changes(quorate_view[5m]) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has seen {{ $value }} view changes in five minutes. A primary may be slow or unreachable."
      - alert: ClockOffset
        expr: abs(quorate_validator_clock_ahead_seconds) > 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The clocks of {{ $labels.instance }} and validator {{ $labels.validator }} differ by {{ $value }} s. Check NTP on both."
      - alert: DiskFillsUp
        expr: quorate_disk_free_bytes < 4 * quorate_disk_reserve_bytes
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of free disk space. It pauses when less than `disk_reserve_bytes` is left."
      - alert: MemoryOverBudget
        expr: quorate_memory_resident_bytes > 1.15 * quorate_memory_budget_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanize1024 }}B of memory, which exceeds its budget. Raise `memory_bytes`."
      - alert: LedgerDamaged
        expr: >-
          quorate_journal_damaged_segments + quorate_journal_set_aside_blocks + quorate_store_damaged_index_files
          + quorate_bases_damaged + quorate_history_index_damaged + quorate_ledger_stopped > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found damage in its ledger. Run `quorate why` for the state of the repair, and check the disk."
      - alert: BaseStuck
        expr: quorate_base_waiting + quorate_bases_damaged > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot create, download or repair a state snapshot. Run `quorate query sync` for the cause."
      - alert: MempoolFull
        expr: >-
          quorate_mempool_transactions > 80000 or quorate_mempool_bytes > 50000000
          or quorate_mempool_transactions > 0.8 * quorate_mempool_capacity_transactions
          or quorate_mempool_bytes > 0.8 * quorate_mempool_capacity_bytes
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "The mempool of {{ $labels.instance }} is about 80 % full. When it is full, the node rejects or evicts transactions."
      - alert: Overloaded
        expr: rate(quorate_overload_rejections_total[2m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} rejects transactions, because more are submitted than the network can commit."
      - alert: SlowDisk
        expr: |
          histogram_quantile(0.99, rate(quorate_stage_seconds_bucket{stage="Persist"}[5m])) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The 99th percentile of vote log writes on {{ $labels.instance }} is {{ $value | humanizeDuration }}. Use a faster disk."
      - alert: LinkSaturated
        expr: avg_over_time(quorate_link_saturated[5m]) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The link from {{ $labels.instance }} to validator {{ $labels.validator }} is saturated. Add bandwidth or spread the clients."
      - alert: CertificateExpires
        expr: quorate_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate `{{ $labels.setting }}` of {{ $labels.instance }} expires within 14 days, or has expired. Replace it."
      - alert: TlsFilesStale
        expr: max by (instance) (quorate_api_tls_stale) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot load a changed TLS file, or one of its revocation lists is about to expire. Its log has the cause."
      - alert: IdentityProviderFailing
        expr: quorate_sso_provider_failing == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot fetch the keys of its identity provider, and refuses single sign-on once its keys are too old. Its log has the cause."
      - alert: TrustUnreached
        expr: quorate_trust_unreached == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The `trust` setting of {{ $labels.instance }} names an epoch that no reachable validator has reached. Run `quorate why` for the next step."
      - alert: StalePeers
        expr: quorate_peers_stale > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has configured peers with an outdated key or address. Run `quorate why` to list them."
      - alert: WindowTooLong
        # A node without a supervisor reports a bound of 0, so half a year is used instead.
        expr: quorate_window_seconds > (quorate_window_bound_seconds > 0 or quorate_window_bound_seconds + 183 * 86400)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The window of vulnerability has grown to {{ $value | humanizeDuration }}. Run `quorate validator status` to see which validator must rotate its keys."
      - alert: RecoveryFoundSomething
        expr: quorate_validator_recovery_findings > 0 and time() - quorate_validator_recovered_timestamp_seconds < 86400
        labels: { severity: warning }
        annotations:
          summary: "The last proactive recovery of validator {{ $labels.validator }} ({{ $labels.name }}) found changed or damaged data. Run `quorate validator status` for the findings."
      - alert: ContractEngineFault
        expr: sum by (instance) (increase(quorate_contract_engine_faults_total[1h]) or increase(quorate_contract_steps_total{outcome="Fault"}[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: "The contract engine of {{ $labels.instance }} has failed a call because of a bug. Report it with the output of `quorate support-bundle`."
      - alert: ServicePanicked
        expr: sum by (instance) (increase(quorate_service_operations_total{outcome="Fault"}[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: "The chain's service has panicked in an operation. The log of {{ $labels.instance }} has the message."
      - alert: IndexBehind
        expr: quorate_index_lag_blocks > 100 and delta(quorate_index_lag_blocks[10m]) >= 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The index of lists and history on {{ $labels.instance }} is far behind the chain. Its log gives the cause."
      - alert: WebhookBehind
        expr: quorate_webhook_lag_seconds > 300 and quorate_webhook_stopped == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The webhook {{ $labels.webhook }} of {{ $labels.instance }} is {{ $value | humanizeDuration }} behind. Run `quorate webhook list` for the cause."
      - alert: WebhookStopped
        expr: quorate_webhook_stopped == 1
        labels: { severity: warning }
        annotations:
          summary: "The webhook {{ $labels.webhook }} of {{ $labels.instance }} receives no events until you resume it. Run `quorate webhook list` for the cause."
      - alert: ApiErrors
        expr: >
          sum by (instance, port) (rate(quorate_api_errors_total{reason=~"internal|timeout|vault_failed"}[5m]))
          / sum by (instance, port) (rate(quorate_api_requests_total[5m])) > 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "More than 5 % of the requests to the {{ $labels.port }} port of {{ $labels.instance }} fail because of the node. Check its log."
      - alert: RefusedLogins
        expr: sum by (instance, port) (increase(quorate_api_refused_logins_total{credential!="none"}[10m])) > 20
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.port }} port of {{ $labels.instance }} keeps refusing credentials. Its audit log, if it has one, names the clients."
      - alert: AuditLogFailing
        expr: quorate_audit_failing == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit log, so it may serve no private records. Check its disk and its log."
      - alert: AuditLogDamaged
        expr: quorate_audit_damaged == 1
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found its audit log damaged or changed. Run `quorate audit verify`."
      - alert: VaultNotReady
        expr: quorate_vault_ready == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The vault of {{ $labels.instance }} serves nothing, because it is catching up or its storage has failed. Run `quorate private status` for the cause."
      - alert: VaultKeyUnpublished
        expr: quorate_vault_key_published == 0 and quorate_vault_ready == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The vault key of {{ $labels.instance }} is not in its organisation's vault descriptor. Publish it with `quorate private vaults set`, unless it was revoked."
      - alert: VaultMissingRecords
        expr: min_over_time(quorate_vault_missing_records[10m]) > 0 and delta(quorate_vault_missing_records[10m]) >= 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The vault of {{ $labels.instance }} lacks private records and is not catching up. Run `quorate private status` to see which members respond."
      - alert: VaultErasureOverdue
        expr: quorate_vault_deletion_overdue_seconds > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The vault of {{ $labels.instance }} has not deleted erased or expired records in time. Check its log, its disk and its clock."
      - alert: VaultRetainsRecords
        expr: quorate_vault_retained_records > quorate_vault_retained_records offset 1d
        labels: { severity: warning }
        annotations:
          summary: "The vault of {{ $labels.instance }} keeps records that were erased after its organisation left a collection. Decide whether to delete them."
      - alert: VaultMemberUnreachable
        expr: quorate_vault_peers - quorate_vault_connected_peers > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The vault of {{ $labels.instance }} cannot reach {{ $value }} of the members' vaults. Run `quorate private status` for their names."
      - alert: VaultStorageNearLimit
        expr: quorate_vault_largest_writer_bytes / quorate_vault_writer_bytes_max > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "One organisation uses {{ $value | humanizePercentage }} of `writer_bytes_max` in the vault of {{ $labels.instance }}. Raise the limit or erase records."
      - alert: VaultBadData
        expr: increase(quorate_vault_damaged_records_total[1h]) > 0 or increase(quorate_vault_invalid_responses_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "The vault of {{ $labels.instance }} has found a damaged record, or has received wrong data from a member. Its log gives the details."

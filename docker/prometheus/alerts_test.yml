# Checks that each alert fires in its situation, and that none fires in a quiet hour. Run `promtool test rules alerts_test.yml`.
rule_files: [alerts.yml]
evaluation_interval: 10s

tests:
  - name: a quiet hour
    interval: 10s
    input_series:
      - { series: 'up{job="quorate", instance="a"}', values: "1x360" }
      - { series: 'quorate_height{instance="a"}', values: "1000+20x360" }
      - { series: 'quorate_highest_height{instance="a"}', values: "1003+20x360" }
      - { series: 'quorate_memory_budget_bytes{instance="a"}', values: "1000x360" }
      - { series: 'quorate_memory_resident_bytes{instance="a"}', values: "1100x360" }
      - { series: 'quorate_view{instance="a"}', values: "3x360" }
      - { series: 'quorate_halted{instance="a"}', values: "0x360" }
      - { series: 'quorate_record_lost{instance="a"}', values: "0x360" }
      - { series: 'quorate_stalled_seconds{instance="a"}', values: "0x360" }
      - { series: 'quorate_validators_present{instance="a"}', values: "4x360" }
      - { series: 'quorate_validators_needed{instance="a"}', values: "3x360" }
      - { series: 'quorate_validator_present{instance="a", validator="2", name="port"}', values: "1x360" }
      - { series: 'quorate_validator_signed_blocks{instance="a", validator="2", name="port"}', values: "70x360" }
      - { series: 'quorate_validator_clock_ahead_seconds{instance="a", validator="2", name="port"}', values: "0.02x360" }
      - { series: 'quorate_disk_free_bytes{instance="a"}', values: "90000000000x360" }
      - { series: 'quorate_disk_reserve_bytes{instance="a"}', values: "536870912x360" }
      - { series: 'quorate_mempool_transactions{instance="a"}', values: "40x360" }
      - { series: 'quorate_webhook_lag_seconds{instance="a", webhook="books"}', values: "2x360" }
      - { series: 'quorate_webhook_stopped{instance="a", webhook="books"}', values: "0x360" }
      - { series: 'quorate_mempool_bytes{instance="a"}', values: "9000x360" }
      - { series: 'quorate_vault_ready{instance="a"}', values: "1x360" }
      - { series: 'quorate_vault_key_published{instance="a"}', values: "1x360" }
      - { series: 'quorate_vault_missing_records{instance="a"}', values: "0x360" }
      - { series: 'quorate_vault_deletion_overdue_seconds{instance="a"}', values: "0x360" }
      - { series: 'quorate_vault_retained_records{instance="a"}', values: "0x360" }
      - { series: 'quorate_vault_peers{instance="a"}', values: "2x360" }
      - { series: 'quorate_vault_connected_peers{instance="a"}', values: "2x360" }
      - { series: 'quorate_vault_largest_writer_bytes{instance="a"}', values: "5000000x360" }
      - { series: 'quorate_vault_writer_bytes_max{instance="a"}', values: "17179869184x360" }
      - { series: 'quorate_vault_damaged_records_total{instance="a"}', values: "0x360" }
      - { series: 'quorate_vault_invalid_responses_total{instance="a"}', values: "0x360" }
      - { series: 'quorate_stage_seconds_bucket{instance="a", stage="Persist", le="0.05"}', values: "0+100x360" }
      - { series: 'quorate_stage_seconds_bucket{instance="a", stage="Persist", le="+Inf"}', values: "0+100x360" }
      - { series: 'quorate_validator_not_voting{instance="a", validator="2", name="port"}', values: "0x360" }
      - { series: 'quorate_validator_duplicated{instance="a", validator="2", name="port"}', values: "0x360" }
      - { series: 'quorate_validator_undialable{instance="a", validator="2", name="port"}', values: "0x360" }
      - { series: 'quorate_certificate_expiry_timestamp_seconds{instance="a", setting="signer_ca"}', values: "7776000x360" }
      - { series: 'quorate_trust_unreached{instance="a"}', values: "0x360" }
      - { series: 'quorate_peers_stale{instance="a"}', values: "0x360" }
    alert_rule_test:
      - { eval_time: 60m, alertname: Halted }
      - { eval_time: 60m, alertname: NodeHalted }
      - { eval_time: 60m, alertname: NodeDown }
      - { eval_time: 60m, alertname: ValidatorAbsent }
      - { eval_time: 60m, alertname: ValidatorDoesNotSign }
      - { eval_time: 60m, alertname: FallingBehind }
      - { eval_time: 60m, alertname: ViewChanges }
      - { eval_time: 60m, alertname: ClockOffset }
      - { eval_time: 60m, alertname: DiskFillsUp }
      - { eval_time: 60m, alertname: MemoryOverBudget }
      - { eval_time: 60m, alertname: MempoolFull }
      - { eval_time: 60m, alertname: Overloaded }
      - { eval_time: 60m, alertname: SlowDisk }
      - { eval_time: 60m, alertname: ValidatorNotVoting }
      - { eval_time: 60m, alertname: ValidatorDuplicated }
      - { eval_time: 60m, alertname: ValidatorUndialable }
      - { eval_time: 60m, alertname: CertificateExpires }
      - { eval_time: 60m, alertname: TrustUnreached }
      - { eval_time: 60m, alertname: StalePeers }

  - name: a node with a small memory budget is overloaded
    interval: 10s
    input_series:
      - { series: 'quorate_memory_budget_bytes{instance="a"}', values: "268435456x60" }
      - { series: 'quorate_memory_resident_bytes{instance="a"}', values: "335544320x60" }
      - { series: 'quorate_mempool_capacity_transactions{instance="a"}', values: "20000x60" }
      - { series: 'quorate_mempool_transactions{instance="a"}', values: "19000x60" }
    alert_rule_test:
      - eval_time: 6m
        alertname: MemoryOverBudget
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a uses 320MiB of memory, which exceeds its budget. Raise `memory_bytes`." }
      - eval_time: 6m
        alertname: MempoolFull
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The mempool of a is about 80 % full. When it is full, the node rejects or evicts transactions." }

  - name: two of four validators are down, and no block is committed
    interval: 10s
    input_series:
      - { series: 'up{job="quorate", instance="a"}', values: "0x20" }
      - { series: 'quorate_stalled_seconds{instance="a"}', values: "0 10 20 30 40 50 60" }
      - { series: 'quorate_validators_present{instance="b"}', values: "2x20" }
      - { series: 'quorate_validators_needed{instance="b"}', values: "3x20" }
      - { series: 'quorate_validator_present{instance="b", validator="2", name="port"}', values: "0x20" }
    alert_rule_test:
      - eval_time: 1m
        alertname: Halted
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "a sees no quorum, or no commits although transactions are waiting. Run `quorate why` for the cause." }
          - exp_labels: { severity: critical, instance: b }
            exp_annotations: { summary: "b sees no quorum, or no commits although transactions are waiting. Run `quorate why` for the cause." }
      - eval_time: 1m
        alertname: NodeDown
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, job: quorate }
            exp_annotations: { summary: "Prometheus cannot scrape a. Check that the node is running." }
      - eval_time: 1m
        alertname: ValidatorAbsent
        exp_alerts:
          - exp_labels: { severity: warning, instance: b, validator: "2", name: port }
            exp_annotations: { summary: "b reports that validator 2 (port) is unreachable or does not vote." }

  - name: a node has halted and is behind, with a full mempool, a wrong clock, and a slow and nearly full disk
    interval: 10s
    input_series:
      - { series: 'quorate_halted{instance="a"}', values: "1x120" }
      - { series: 'quorate_height{instance="a"}', values: "1000x120" }
      - { series: 'quorate_highest_height{instance="a"}', values: "1200x120" }
      - { series: 'quorate_view{instance="a"}', values: "0+1x120" }
      - { series: 'quorate_validator_clock_ahead_seconds{instance="a", validator="2", name="port"}', values: "-4x120" }
      - { series: 'quorate_disk_free_bytes{instance="a"}', values: "1073741824x120" }
      - { series: 'quorate_disk_reserve_bytes{instance="a"}', values: "536870912x120" }
      - { series: 'quorate_mempool_transactions{instance="a"}', values: "90000x120" }
      - { series: 'quorate_overload_rejections_total{instance="a"}', values: "0+500x120" }
      - { series: 'quorate_stage_seconds_bucket{instance="a", stage="Persist", le="0.1"}', values: "0+50x120" }
      - { series: 'quorate_stage_seconds_bucket{instance="a", stage="Persist", le="0.2"}', values: "0+100x120" }
      - { series: 'quorate_stage_seconds_bucket{instance="a", stage="Persist", le="+Inf"}', values: "0+100x120" }
    alert_rule_test:
      - eval_time: 15m
        alertname: NodeHalted
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "a has halted or has an incomplete vote log, so it does not vote. Run `quorate why` for the cause." }
      - eval_time: 15m
        alertname: FallingBehind
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a is 200 blocks behind the validators." }
      - eval_time: 15m
        alertname: ViewChanges
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a has seen 30 view changes in five minutes. A primary may be slow or unreachable." }
      - eval_time: 15m
        alertname: ClockOffset
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, validator: "2", name: port }
            exp_annotations: { summary: "The clocks of a and validator 2 differ by 4 s. Check NTP on both." }
      - eval_time: 15m
        alertname: DiskFillsUp
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a has 1GiB of free disk space. It pauses when less than `disk_reserve_bytes` is left." }
      - eval_time: 15m
        alertname: MempoolFull
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The mempool of a is about 80 % full. When it is full, the node rejects or evicts transactions." }
      - eval_time: 15m
        alertname: Overloaded
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a rejects transactions, because more are submitted than the network can commit." }
      - eval_time: 15m
        alertname: SlowDisk
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, stage: Persist }
            exp_annotations: { summary: "The 99th percentile of vote log writes on a is 198ms. Use a faster disk." }

  - name: one link is saturated, and another had a burst
    interval: 10s
    input_series:
      - { series: 'quorate_link_saturated{instance="a",validator="1",name="bank"}', values: "1x200" }
      - { series: 'quorate_link_saturated{instance="a",validator="2",name="port"}', values: "1x20 0x180" }
    alert_rule_test:
      - eval_time: 11m
        alertname: LinkSaturated
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, validator: "1", name: bank }
            exp_annotations: { summary: "The link from a to validator 1 is saturated. Add bandwidth or spread the clients." }

  - name: a validator runs and signs nothing
    interval: 10s
    input_series:
      - { series: 'quorate_height{instance="a"}', values: "1000+20x200" }
      - { series: 'quorate_validator_signed_blocks{instance="a", validator="2", name="port"}', values: "0x200" }
    alert_rule_test:
      - eval_time: 30m
        alertname: ValidatorDoesNotSign
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, validator: "2", name: port }
            exp_annotations: { summary: "Validator 2 (port) has signed none of the last 100 commit certificates." }

  - name: damage in the journal is reported at once, and until it is repaired
    interval: 1m
    input_series:
      - { series: 'quorate_journal_damaged_segments{instance="a"}', values: "0 0 1 0" }
      - { series: 'quorate_journal_set_aside_blocks{instance="a"}', values: "0x3" }
      - { series: 'quorate_store_damaged_index_files{instance="a"}', values: "0x3" }
      - { series: 'quorate_bases_damaged{instance="a"}', values: "0x3" }
      - { series: 'quorate_history_index_damaged{instance="a"}', values: "0x3" }
      - { series: 'quorate_ledger_stopped{instance="a"}', values: "0x3" }
    alert_rule_test:
      - eval_time: 2m
        alertname: LedgerDamaged
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a has found damage in its ledger. Run `quorate why` for the state of the repair, and check the disk." }
      - eval_time: 3m
        alertname: LedgerDamaged
        exp_alerts: []

  - name: one state snapshot is repaired quickly, and another is never created
    interval: 1m
    input_series:
      - { series: 'quorate_bases_damaged{instance="a"}', values: "0x12 1x2 0x5" }
      - { series: 'quorate_base_waiting{instance="a"}', values: "0x20" }
      - { series: 'quorate_bases_damaged{instance="b"}', values: "0x20" }
      - { series: 'quorate_base_waiting{instance="b"}', values: "1x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: BaseStuck
        exp_alerts:
          - exp_labels: { severity: warning, instance: b }
            exp_annotations: { summary: "b cannot create, download or repair a state snapshot. Run `quorate query sync` for the cause." }

  - name: a window of 80 days is past one bound, and one of 200 past that of a node without a supervisor
    interval: 1m
    input_series:
      - { series: 'quorate_window_seconds{instance="a"}', values: "6912000x20" }
      - { series: 'quorate_window_bound_seconds{instance="a"}', values: "6048000x20" }
      - { series: 'quorate_window_seconds{instance="b"}', values: "6912000x20" }
      - { series: 'quorate_window_bound_seconds{instance="b"}', values: "0x20" }
      - { series: 'quorate_window_seconds{instance="c"}', values: "17280000x20" }
      - { series: 'quorate_window_bound_seconds{instance="c"}', values: "0x20" }
      - { series: 'quorate_window_seconds{instance="d"}', values: "17280000x20" }
      - { series: 'quorate_window_bound_seconds{instance="d"}', values: "20000000x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: WindowTooLong
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The window of vulnerability has grown to 80d 0h 0m 0s. Run `quorate validator status` to see which validator must rotate its keys." }
          - exp_labels: { severity: warning, instance: c }
            exp_annotations: { summary: "The window of vulnerability has grown to 200d 0h 0m 0s. Run `quorate validator status` to see which validator must rotate its keys." }

  - name: one recovery has found something today, another two days ago
    interval: 1m
    input_series:
      - { series: 'quorate_validator_recovery_findings{validator="2", name="port"}', values: "2x5" }
      - { series: 'quorate_validator_recovered_timestamp_seconds{validator="2", name="port"}', values: "0x5" }
      - { series: 'quorate_validator_recovery_findings{validator="3", name="bank"}', values: "1x5" }
      - { series: 'quorate_validator_recovered_timestamp_seconds{validator="3", name="bank"}', values: "-172800x5" }
    alert_rule_test:
      - eval_time: 2m
        alertname: RecoveryFoundSomething
        exp_alerts:
          - exp_labels: { severity: warning, validator: "2", name: port }
            exp_annotations: { summary: "The last proactive recovery of validator 2 (port) found changed or damaged data. Run `quorate validator status` for the findings." }

  - name: one validator has stopped voting, and another is catching up after a restart
    interval: 10s
    input_series:
      - { series: 'quorate_validator_not_voting{instance="a", validator="2", name="port"}', values: "1x20" }
      - { series: 'quorate_validator_not_voting{instance="a", validator="3", name="bank"}', values: "0x9 1x3 0x6" }
    alert_rule_test:
      - eval_time: 2m
        alertname: ValidatorNotVoting
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, validator: "2", name: port }
            exp_annotations: { summary: "a reports that validator 2 (port) is running but does not vote. Run `quorate why` for the cause." }

  - name: a second copy of a validator starts
    interval: 10s
    input_series:
      - { series: 'quorate_validator_duplicated{instance="a", validator="2", name="port"}', values: "0x5 1x3" }
    alert_rule_test:
      - { eval_time: 50s, alertname: ValidatorDuplicated }
      - eval_time: 1m
        alertname: ValidatorDuplicated
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, validator: "2", name: port }
            exp_annotations: { summary: "Two copies of validator 2 (port) are running. Stop one of them now, and then rotate its keys." }

  - name: two validators stay unconnected until the quorum splits, and a relay is away only briefly
    interval: 10s
    input_series:
      - { series: 'quorate_tolerance_lost{instance="a"}', values: "1x12 0x6" }
      - { series: 'quorate_quorum_split{instance="a"}', values: "0x12 1x6" }
      - { series: 'quorate_tolerance_lost{instance="b"}', values: "0x9 1x3 0x5" }
    alert_rule_test:
      - eval_time: 2m
        alertname: ToleranceLost
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a reports that missing connections or too few relays have lowered the fault tolerance. Run `quorate why` for the validators." }
      - eval_time: 3m
        alertname: Halted
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "a sees no quorum, or no commits although transactions are waiting. Run `quorate why` for the cause." }

  - name: one address has been undialable for long, and another only briefly
    interval: 1m
    input_series:
      - { series: 'quorate_validator_undialable{instance="a", validator="2", name="port"}', values: "1x20" }
      - { series: 'quorate_validator_undialable{instance="a", validator="3", name="bank"}', values: "0x12 1x3 0x4" }
    alert_rule_test:
      - eval_time: 15m
        alertname: ValidatorUndialable
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, validator: "2", name: port }
            exp_annotations: { summary: "a reports that the address of validator 2 (port) cannot be dialled. Check its firewall and its registered address." }

  - name: certificates expire in 13 and in 15 days, and one has expired
    interval: 1m
    input_series:
      - { series: 'quorate_certificate_expiry_timestamp_seconds{instance="a", setting="tls_certificate"}', values: "1123200x5" }
      - { series: 'quorate_certificate_expiry_timestamp_seconds{instance="a", setting="tls_client_ca"}', values: "1296000x5" }
      - { series: 'quorate_certificate_expiry_timestamp_seconds{instance="a", setting="signer"}', values: "60x5" }
    alert_rule_test:
      - eval_time: 2m
        alertname: CertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, setting: signer }
            exp_annotations: { summary: "The certificate `signer` of a expires within 14 days, or has expired. Replace it." }
          - exp_labels: { severity: warning, instance: a, setting: tls_certificate }
            exp_annotations: { summary: "The certificate `tls_certificate` of a expires within 14 days, or has expired. Replace it." }

  - name: one node has a damaged TLS file, and another is only replacing its certificate
    interval: 1m
    input_series:
      - { series: 'quorate_api_tls_stale{instance="a", port="rpc"}', values: "1x10" }
      - { series: 'quorate_api_tls_stale{instance="a", port="admin"}', values: "1x10" }
      - { series: 'quorate_api_tls_stale{instance="b", port="rpc"}', values: "0x4 1 0x4" }
    alert_rule_test:
      - eval_time: 5m
        alertname: TlsFilesStale
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a cannot load a changed TLS file, or one of its revocation lists is about to expire. Its log has the cause." }

  - name: one node cannot reach its identity provider, and another only briefly
    interval: 1m
    input_series:
      - { series: 'quorate_sso_provider_failing{instance="a"}', values: "1x20" }
      - { series: 'quorate_sso_provider_failing{instance="b"}', values: "0x12 1x3 0x4" }
    alert_rule_test:
      - eval_time: 15m
        alertname: IdentityProviderFailing
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a cannot fetch the keys of its identity provider, and refuses single sign-on once its keys are too old. Its log has the cause." }

  - name: one node keeps outdated trust and peer settings, and another has them only briefly
    interval: 1m
    input_series:
      - { series: 'quorate_trust_unreached{instance="a"}', values: "1x20" }
      - { series: 'quorate_peers_stale{instance="a"}', values: "2x20" }
      - { series: 'quorate_trust_unreached{instance="b"}', values: "0x12 1x3 0x4" }
      - { series: 'quorate_peers_stale{instance="b"}', values: "0x12 1x3 0x4" }
    alert_rule_test:
      - eval_time: 15m
        alertname: TrustUnreached
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The `trust` setting of a names an epoch that no reachable validator has reached. Run `quorate why` for the next step." }
      - eval_time: 15m
        alertname: StalePeers
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a has configured peers with an outdated key or address. Run `quorate why` to list them." }

  - name: one contract engine crashes, one returns an impossible result, and one only reverts calls
    interval: 1m
    input_series:
      - { series: 'quorate_contract_engine_faults_total{instance="a"}', values: "0x5 1x80" }
      - { series: 'quorate_contract_engine_faults_total{instance="b"}', values: "0x85" }
      - { series: 'quorate_contract_steps_total{instance="b", outcome="Fault"}', values: "0x5 1x80" }
      - { series: 'quorate_contract_steps_total{instance="c", outcome="Reverted"}', values: "0+5x85" }
    alert_rule_test:
      - eval_time: 10m
        alertname: ContractEngineFault
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The contract engine of a has failed a call because of a bug. Report it with the output of `quorate support-bundle`." }
          - exp_labels: { severity: warning, instance: b }
            exp_annotations: { summary: "The contract engine of b has failed a call because of a bug. Report it with the output of `quorate support-bundle`." }
      - eval_time: 80m
        alertname: ContractEngineFault

  - name: one service panics, and another only refuses operations
    interval: 1m
    input_series:
      - { series: 'quorate_service_operations_total{instance="a", outcome="Fault"}', values: "0x5 1x80" }
      - { series: 'quorate_service_operations_total{instance="b", outcome="Reverted"}', values: "0+5x85" }
    alert_rule_test:
      - eval_time: 10m
        alertname: ServicePanicked
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The chain's service has panicked in an operation. The log of a has the message." }
      - eval_time: 80m
        alertname: ServicePanicked

  - name: one index is stuck, and another is catching up
    interval: 1m
    input_series:
      - { series: 'quorate_index_lag_blocks{instance="a"}', values: "500+10x30" }
      - { series: 'quorate_index_lag_blocks{instance="b"}', values: "90000-100x30" }
    alert_rule_test:
      - eval_time: 20m
        alertname: IndexBehind
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The index of lists and history on a is far behind the chain. Its log gives the cause." }

  - name: one webhook falls behind, and another has stopped
    interval: 1m
    input_series:
      - { series: 'quorate_webhook_lag_seconds{instance="a", webhook="books"}', values: "0+60x20" }
      - { series: 'quorate_webhook_stopped{instance="a", webhook="books"}', values: "0x20" }
      - { series: 'quorate_webhook_lag_seconds{instance="a", webhook="audit"}', values: "0+60x20" }
      - { series: 'quorate_webhook_stopped{instance="a", webhook="audit"}', values: "1x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: WebhookBehind
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, webhook: books }
            exp_annotations: { summary: "The webhook books of a is 15m 0s behind. Run `quorate webhook list` for the cause." }
      - eval_time: 15m
        alertname: WebhookStopped
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, webhook: audit }
            exp_annotations: { summary: "The webhook audit of a receives no events until you resume it. Run `quorate webhook list` for the cause." }

  - name: one vault stays unready, and another has restarted
    interval: 1m
    input_series:
      - { series: 'quorate_vault_ready{instance="a"}', values: "0x30" }
      - { series: 'quorate_vault_ready{instance="b"}', values: "1x17 0x2 1x10" }
    alert_rule_test:
      - eval_time: 20m
        alertname: VaultNotReady
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The vault of a serves nothing, because it is catching up or its storage has failed. Run `quorate private status` for the cause." }

  - name: one vault key is revoked, and another vault has not read its descriptor yet
    interval: 1m
    input_series:
      - { series: 'quorate_vault_ready{instance="a"}', values: "1x30" }
      - { series: 'quorate_vault_key_published{instance="a"}', values: "0x30" }
      - { series: 'quorate_vault_ready{instance="b"}', values: "0x30" }
      - { series: 'quorate_vault_key_published{instance="b"}', values: "0x30" }
    alert_rule_test:
      - eval_time: 20m
        alertname: VaultKeyUnpublished
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The vault key of a is not in its organisation's vault descriptor. Publish it with `quorate private vaults set`, unless it was revoked." }

  - name: one vault lacks records, one is fetching them, and one lacks some only briefly
    interval: 1m
    input_series:
      - { series: 'quorate_vault_missing_records{instance="a"}', values: "3x30" }
      - { series: 'quorate_vault_missing_records{instance="b"}', values: "90000-1000x30" }
      - { series: 'quorate_vault_missing_records{instance="c"}', values: "0 0 2 4 0 0 2 4 0 0 2 4 0 0 2 4 0 0 2 4 0 0 2 4 0 0 2 4 0 0 2 4" }
    alert_rule_test:
      - eval_time: 23m
        alertname: VaultMissingRecords
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The vault of a lacks private records and is not catching up. Run `quorate private status` to see which members respond." }

  - name: a vault does not delete an erased record
    interval: 1m
    input_series:
      - { series: 'quorate_vault_deletion_overdue_seconds{instance="a"}', values: "0+60x30" }
      - { series: 'quorate_vault_deletion_overdue_seconds{instance="b"}', values: "1x30" }
    alert_rule_test:
      - eval_time: 20m
        alertname: VaultErasureOverdue
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The vault of a has not deleted erased or expired records in time. Check its log, its disk and its clock." }

  - name: one vault has newly retained a record, and another did so long ago
    interval: 1m
    input_series:
      - { series: 'quorate_vault_retained_records{instance="a"}', values: "0x1450 1x60" }
      - { series: 'quorate_vault_retained_records{instance="b"}', values: "5x1511" }
    alert_rule_test:
      - eval_time: 25h
        alertname: VaultRetainsRecords
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The vault of a keeps records that were erased after its organisation left a collection. Decide whether to delete them." }

  - name: a member's vault is unreachable
    interval: 1m
    input_series:
      - { series: 'quorate_vault_peers{instance="a"}', values: "3x30" }
      - { series: 'quorate_vault_connected_peers{instance="a"}', values: "2x30" }
      - { series: 'quorate_vault_peers{instance="b"}', values: "3x30" }
      - { series: 'quorate_vault_connected_peers{instance="b"}', values: "3x30" }
    alert_rule_test:
      - eval_time: 20m
        alertname: VaultMemberUnreachable
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The vault of a cannot reach 1 of the members' vaults. Run `quorate private status` for their names." }

  - name: one node fails a tenth of its requests, and the clients of another make mistakes
    interval: 1m
    input_series:
      - { series: 'quorate_api_requests_total{instance="a", port="rpc", method="tx"}', values: "0+100x30" }
      - { series: 'quorate_api_errors_total{instance="a", port="rpc", method="tx", reason="internal"}', values: "0+10x30" }
      - { series: 'quorate_api_requests_total{instance="b", port="rpc", method="tx"}', values: "0+100x30" }
      - { series: 'quorate_api_errors_total{instance="b", port="rpc", method="tx", reason="not_found"}', values: "0+90x30" }
      - { series: 'quorate_api_errors_total{instance="b", port="rpc", method="tx", reason="timeout"}', values: "0+1x30" }
    alert_rule_test:
      - eval_time: 20m
        alertname: ApiErrors
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, port: rpc }
            exp_annotations: { summary: "More than 5 % of the requests to the rpc port of a fail because of the node. Check its log." }

  - name: somebody guesses tokens, and elsewhere clients send none or rarely a wrong one
    interval: 1m
    input_series:
      - { series: 'quorate_api_refused_logins_total{instance="a", port="admin", credential="token"}', values: "0+5x30" }
      - { series: 'quorate_api_refused_logins_total{instance="b", port="rpc", credential="none"}', values: "0+50x30" }
      - { series: 'quorate_api_refused_logins_total{instance="b", port="rpc", credential="sso"}', values: "0+1x30" }
    alert_rule_test:
      - eval_time: 20m
        alertname: RefusedLogins
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, port: admin }
            exp_annotations: { summary: "The admin port of a keeps refusing credentials. Its audit log, if it has one, names the clients." }

  - name: one audit log cannot be written, and another is damaged
    interval: 1m
    input_series:
      - { series: 'quorate_audit_failing{instance="a"}', values: "1x30" }
      - { series: 'quorate_audit_damaged{instance="a"}', values: "0x30" }
      - { series: 'quorate_audit_failing{instance="b"}', values: "0x30" }
      - { series: 'quorate_audit_damaged{instance="b"}', values: "1x30" }
    alert_rule_test:
      - eval_time: 20m
        alertname: AuditLogFailing
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "a cannot write its audit log, so it may serve no private records. Check its disk and its log." }
      - eval_time: 20m
        alertname: AuditLogDamaged
        exp_alerts:
          - exp_labels: { severity: warning, instance: b }
            exp_annotations: { summary: "b has found its audit log damaged or changed. Run `quorate audit verify`." }

  - name: a writer is near its storage limit
    interval: 1m
    input_series:
      - { series: 'quorate_vault_largest_writer_bytes{instance="a"}', values: "900x30" }
      - { series: 'quorate_vault_writer_bytes_max{instance="a"}', values: "1000x30" }
      - { series: 'quorate_vault_largest_writer_bytes{instance="b"}', values: "700x30" }
      - { series: 'quorate_vault_writer_bytes_max{instance="b"}', values: "1000x30" }
    alert_rule_test:
      - eval_time: 20m
        alertname: VaultStorageNearLimit
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "One organisation uses 90% of `writer_bytes_max` in the vault of a. Raise the limit or erase records." }

  - name: one vault finds a damaged record, and another receives wrong bytes
    interval: 1m
    input_series:
      - { series: 'quorate_vault_damaged_records_total{instance="a"}', values: "0x5 1x25" }
      - { series: 'quorate_vault_invalid_responses_total{instance="b"}', values: "0x5 4x25" }
      - { series: 'quorate_vault_damaged_records_total{instance="c"}', values: "1x30" }
    alert_rule_test:
      - eval_time: 20m
        alertname: VaultBadData
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The vault of a has found a damaged record, or has received wrong data from a member. Its log gives the details." }
          - exp_labels: { severity: warning, instance: b }
            exp_annotations: { summary: "The vault of b has found a damaged record, or has received wrong data from a member. Its log gives the details." }

  - name: evidence of double signing that is acknowledged after ten minutes
    interval: 10s
    input_series:
      - { series: 'quorate_evidence_unacknowledged{instance="a"}', values: "1x60 0x60" }
    alert_rule_test:
      - eval_time: 9m
        alertname: DoubleSigning
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "a has proof that a validator signed conflicting messages. Run `quorate why` for its name." }
      - { eval_time: 12m, alertname: DoubleSigning, exp_alerts: [] }

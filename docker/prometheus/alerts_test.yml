# `promtool test rules alerts_test.yml`: each alert fires in the situation that it is for, and none in a quiet hour.
rule_files: [alerts.yml]
evaluation_interval: 10s

tests:
  - name: a quiet hour
    interval: 10s
    input_series:
      - { series: 'up{job="quorate", instance="a"}', values: "1x360" }
      - { series: 'quorate_height{instance="a"}', values: "1000+20x360" }
      - { series: 'quorate_highest_height{instance="a"}', values: "1003+20x360" }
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
      - { series: 'quorate_mempool_bytes{instance="a"}', values: "9000x360" }
      - { series: 'quorate_stage_seconds_bucket{instance="a", stage="Persist", le="0.05"}', values: "0+100x360" }
      - { series: 'quorate_stage_seconds_bucket{instance="a", stage="Persist", le="+Inf"}', values: "0+100x360" }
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
      - { eval_time: 60m, alertname: MempoolFull }
      - { eval_time: 60m, alertname: SlowDisk }

  - name: two of four are gone, one of them long ago, and blocks stand still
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
            exp_annotations: { summary: "a: no block is committed. `quorate why` says who is missing." }
          - exp_labels: { severity: critical, instance: b }
            exp_annotations: { summary: "b: no block is committed. `quorate why` says who is missing." }
      - eval_time: 1m
        alertname: NodeDown
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, job: quorate }
            exp_annotations: { summary: "a does not answer." }
      - eval_time: 1m
        alertname: ValidatorAbsent
        exp_alerts:
          - exp_labels: { severity: warning, instance: b, validator: "2", name: port }
            exp_annotations: { summary: "b does not hear validator 2 (port)." }

  - name: a node has stopped, its disk fills, its pool is full, its clock is wrong, it lags and its disk is slow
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
      - { series: 'quorate_stage_seconds_bucket{instance="a", stage="Persist", le="0.1"}', values: "0+50x120" }
      - { series: 'quorate_stage_seconds_bucket{instance="a", stage="Persist", le="0.2"}', values: "0+100x120" }
      - { series: 'quorate_stage_seconds_bucket{instance="a", stage="Persist", le="+Inf"}', values: "0+100x120" }
    alert_rule_test:
      - eval_time: 15m
        alertname: NodeHalted
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "a has stopped taking part; its log and `quorate why` say why." }
      - eval_time: 15m
        alertname: FallingBehind
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a lacks 200 heights of the others." }
      - eval_time: 15m
        alertname: ViewChanges
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a has changed its view 30 times in five minutes." }
      - eval_time: 15m
        alertname: ClockOffset
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, validator: "2", name: port }
            exp_annotations: { summary: "The clocks of a and validator 2 are 4 s apart." }
      - eval_time: 15m
        alertname: DiskFillsUp
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a has 1GiB free, and stops taking part when its reserve is reached." }
      - eval_time: 15m
        alertname: MempoolFull
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a: the mempool is four fifths full; soon transactions are refused." }
      - eval_time: 15m
        alertname: SlowDisk
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, stage: Persist }
            exp_annotations: { summary: "a: one in a hundred writes of votes takes 198ms." }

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
            exp_annotations: { summary: "Validator 2 (port) is in none of the last 100 certificates." }

  - name: one base is mended soon, another is never made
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
            exp_annotations: { summary: "b cannot make, fetch or mend a base; `quorate query sync` says why." }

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
            exp_annotations: { summary: "The window of vulnerability has grown to 80d 0h 0m 0s; `quorate validator status` shows whose keys are oldest." }
          - exp_labels: { severity: warning, instance: c }
            exp_annotations: { summary: "The window of vulnerability has grown to 200d 0h 0m 0s; `quorate validator status` shows whose keys are oldest." }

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
            exp_annotations: { summary: "The last recovery of validator 2 (port) had to mend something." }

# What an operator has to know of. Each alert has its remedy in docs/OPERATIONS.md, under its name.
groups:
  - name: quorate
    rules:
      - alert: Halted
        expr: quorate_stalled_seconds > 10 or quorate_validators_needed - quorate_validators_present > 0
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }}: no block is committed. `quorate why` says who is missing."
      - alert: NodeHalted
        expr: quorate_halted == 1 or quorate_record_lost == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has stopped taking part; its log and `quorate why` say why."
      - alert: NodeDown
        expr: up{job="quorate"} == 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer."
      - alert: ValidatorAbsent
        expr: quorate_validator_present == 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not hear validator {{ $labels.validator }} ({{ $labels.name }})."
      - alert: ValidatorDoesNotSign
        expr: quorate_validator_signed_blocks == 0 and on (instance) delta(quorate_height[10m]) > 100
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Validator {{ $labels.validator }} ({{ $labels.name }}) is in none of the last 100 certificates."
      - alert: FallingBehind
        expr: quorate_highest_height - quorate_height > 100
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} lacks {{ $value }} heights of the others."
      - alert: ViewChanges
        expr: changes(quorate_view[5m]) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has changed its view {{ $value }} times in five minutes."
      - alert: ClockOffset
        expr: abs(quorate_validator_clock_ahead_seconds) > 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The clocks of {{ $labels.instance }} and validator {{ $labels.validator }} are {{ $value }} s apart."
      - alert: DiskFillsUp
        expr: quorate_disk_free_bytes < 4 * quorate_disk_reserve_bytes
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B free, and stops taking part when its reserve is reached."
      - alert: BaseStuck
        expr: quorate_base_waiting + quorate_bases_damaged > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot make, fetch or mend a base; `quorate query sync` says why."
      - alert: MempoolFull
        expr: quorate_mempool_transactions > 80000 or quorate_mempool_bytes > 50000000
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: the mempool is four fifths full; soon transactions are refused."
      - alert: SlowDisk
        expr: |
          histogram_quantile(0.99, rate(quorate_stage_seconds_bucket{stage="Persist"}[5m])) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: one in a hundred writes of votes takes {{ $value | humanizeDuration }}."
      - alert: WindowTooLong
        # A node without a supervisor has no bound of its own: half a year.
        expr: quorate_window_seconds > (quorate_window_bound_seconds > 0 or quorate_window_bound_seconds + 183 * 86400)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The window of vulnerability has grown to {{ $value | humanizeDuration }}; `quorate validator status` shows whose keys are oldest."
      - alert: RecoveryFoundSomething
        expr: quorate_validator_recovery_findings > 0 and time() - quorate_validator_recovered_timestamp_seconds < 86400
        labels: { severity: warning }
        annotations:
          summary: "The last recovery of validator {{ $labels.validator }} ({{ $labels.name }}) had to mend something."

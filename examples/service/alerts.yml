# Prometheus alert rules for the metrics of @dlock/core/telemetry. Add this file to rule_files, and adjust the thresholds.
# A duration that arrives through OTLP has the suffix _seconds, so the queries read both names.
groups:
  - name: dlock
    rules:
      - alert: DlockLockStuck
        expr: (dlock_held_max_age or dlock_held_max_age_seconds) > 15 * 60
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has held a lock {{ $labels.dlock_pattern }} for more than 15 minutes."
          description: "Find it with: dlock list --older-than 15m (leaders are listed too). Free it with: dlock release KEY --token TOKEN"

      # A counter can appear with the value 1, which increase() misses. The second part therefore finds a count that differs
      # from the last one seen, also across a gap in the scrapes. The third finds a restarted process that has reached
      # the old count: one of its scrapes lacked the counter, but had a metric that every process exports. Its offset
      # waits for both metrics, which remote write can deliver at different times.
      - alert: DlockLockLost
        expr: >
          sum by (job, dlock_pattern) (
            increase(dlock_lost_total[5m]) > 0
            or (
              last_over_time(dlock_lost_total[5m])
              != (last_over_time(dlock_lost_total[1d] offset 5m) or 0 * last_over_time(dlock_lost_total[5m]))
            )
            or (
              dlock_lost_total offset 1m
              and count_over_time(dlock_lost_total[5m] offset 1m)
                < on (job, instance) group_left max by (job, instance) (count_over_time(dlock_backend_failures_total[5m] offset 1m))
            )
          ) > 0
        labels:
          severity: warning
        annotations:
          summary: "A task lost its lock {{ $labels.dlock_pattern }}, and may have overlapped with the next holder."
          description: "The reason is in the task's LOCK_LOST error."

      # One failure counts for two minutes, so a failover or a restart does not reach the five minutes.
      - alert: DlockBackendFailing
        expr: >
          sum by (job) (increase(dlock_backend_failures_total[2m])) > 0
          or sum by (job) (increase(dlock_abandoned_total{error_type="LOCK_BACKEND"}[2m])) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Requests to the lock backend have been failing for five minutes."
          description: "Run: dlock doctor"

      # The parts are those of DlockLockLost.
      - alert: DlockCriticalWarning
        expr: >
          sum by (job, dlock_code) (
            increase(dlock_warnings_total{dlock_severity="critical"}[15m]) > 0
            or (
              last_over_time(dlock_warnings_total{dlock_severity="critical"}[15m])
              != (last_over_time(dlock_warnings_total{dlock_severity="critical"}[1d] offset 15m) or 0 * last_over_time(dlock_warnings_total{dlock_severity="critical"}[15m]))
            )
            or (
              dlock_warnings_total{dlock_severity="critical"} offset 1m
              and count_over_time(dlock_warnings_total{dlock_severity="critical"}[15m] offset 1m)
                < on (job, instance) group_left max by (job, instance) (count_over_time(dlock_backend_failures_total[15m] offset 1m))
            )
          ) > 0
        labels:
          severity: critical
        annotations:
          summary: "dlock warned of {{ $labels.dlock_code }}."
          description: "The warning is in the application's log, and errors.md in @dlock/core explains it."

      # The first half finds a job that is 30 minutes overdue, also if its process has died or restarted since. The
      # second finds one that fails and has no success to be measured against. The label "unit" keeps the series
      # from before a move to OTLP from hiding the new one. Prometheus needs a retention of 32 days for a monthly job.
      - alert: DlockJobDidNotRun
        expr: >
          time() - max by (job, dlock_pattern) (
            max_over_time(dlock_job_next_due[32d])
            or label_replace(max_over_time(dlock_job_next_due_seconds[32d]), "unit", "seconds", "", "")
          ) > 30 * 60
          or (
            max by (job, dlock_pattern) (max_over_time(dlock_job_ticks_total{dlock_outcome="failed"}[1d])) > 0
            unless max by (job, dlock_pattern) (
              max_over_time(dlock_job_last_success[32d]) or max_over_time(dlock_job_last_success_seconds[32d])
            )
          )
        labels:
          severity: critical
        annotations:
          summary: "The job {{ $labels.dlock_pattern }} is overdue, or has never succeeded."
          description: "See who holds its lock with: dlock inspect KEY"

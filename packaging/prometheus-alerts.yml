# For a Prometheus that scrapes /metrics of every node as the job "aerolith".
groups:
  - name: aerolith
    rules:
      - alert: AerolithNodeDown
        expr: up{job="aerolith"} == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} does not answer"}
      - alert: AerolithNoLeader
        expr: aerolith_leader == 0
        for: 30s
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} knows of no leader: nothing can be written there"}
      - alert: AerolithVoterUnreachable
        expr: aerolith_voters_reached < aerolith_voters
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} reaches only {{ $value }} voters: see aerolith cluster status"}
      - alert: AerolithNodeProvenFaulty
        expr: aerolith_nodes_convicted > 0
        labels: {severity: critical}
        annotations: {summary: "{{ $value }} nodes are proven faulty: see aerolith.evidence and the runbook"}
      - alert: AerolithCommitGroupDown
        expr: aerolith_commit_groups_down > 0
        for: 30s
        labels: {severity: critical}
        annotations: {summary: "{{ $value }} commit groups have no quorum, and their rows are unavailable: see the runbook"}
      - alert: AerolithGroupUnderReplicated
        expr: aerolith_groups_under_replicated > 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "{{ $value }} groups lack a replica: see aerolith cluster status"}
      - alert: AerolithClockOffset
        expr: abs(aerolith_clock_offset_seconds) > 0.5
        for: 30s
        labels: {severity: warning}
        annotations: {summary: "the clock of {{ $labels.instance }} is wrong by {{ $value }} s: check its time synchronization"}
      - alert: AerolithNodeUnencrypted
        expr: aerolith_encryption_enabled == 0 and on (job) aerolith_encryption_enabled == 1
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} stores plaintext, unlike other nodes: set its master key"}
      - alert: AerolithDiskLow
        expr: aerolith_disk_free_bytes / aerolith_disk_bytes < 0.1
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "less than a tenth of the disk of {{ $labels.instance }} is free"}
      - alert: AerolithDiskFull
        expr: aerolith_disk_full == 1
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} rejects writes because its disk is full: see the runbook"}
      - alert: AerolithDiskFilling
        expr: predict_linear(aerolith_disk_free_bytes[6h], 24 * 3600) < 0
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "the disk of {{ $labels.instance }} will be full within a day"}
      - alert: AerolithMemoryHigh
        expr: aerolith_memory_bytes / aerolith_memory_limit_bytes > 0.9
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} is near its memory limit, where statements are ended"}
      - alert: AerolithSessionsHigh
        expr: aerolith_sessions / aerolith_sessions_allowed > 0.9
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} is near max_connections"}
      - alert: AerolithFallingBehind
        expr: aerolith_entries_unapplied > 10000
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} applies the log more slowly than it grows"}
      - alert: AerolithSlotBehind
        expr: aerolith_slot_lag_seconds > 900
        labels: {severity: warning}
        annotations: {summary: "the consumer of a replication slot is {{ $value }} s behind"}
      - alert: AerolithSlotInvalidated
        expr: aerolith_slot_invalidated == 1
        labels: {severity: critical}
        annotations: {summary: "a replication slot has exceeded max_slot_wal_keep_size"}
      - alert: AerolithArchiveBehind
        expr: aerolith_archive_age_seconds > 300
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} has not archived for {{ $value }} s: its log says why"}
      - alert: AerolithBackupNotEverywhere
        expr: aerolith_backup_configured == 0 and on (job) aerolith_backup_configured == 1
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} lacks aerolith.backup_to: while it leads, nothing is archived"}
      - alert: AerolithBackupOld
        expr: aerolith_backup_age_seconds > 2 * 24 * 3600
        labels: {severity: warning}
        annotations: {summary: "the newest backup is more than two days old"}
      - alert: AerolithFailedLogins
        expr: increase(aerolith_login_alerts_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has had repeated failed logins: its log has the address"}
      - alert: AerolithUnusualAccess
        expr: increase(aerolith_audit_alerts_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "a role has had an unusual login or read volume: the log of {{ $labels.instance }} names it"}
      - alert: AerolithAuditRecordsUnwritten
        expr: increase(aerolith_unwritten_audit_records_total[10m]) > 0
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} could write audit records only to its server log"}
      - alert: AerolithLedgerCheckpointFails
        expr: increase(aerolith_ledger_checkpoint_failures_total[30m]) > 0
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} could not sign or publish a ledger checkpoint"}

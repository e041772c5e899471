# Alert rules for erwik. Every node is scraped at /-/metrics (over loopback, or
# with the edit token or operator's key as bearer token). docs/operate/operating.md,
# "Alerts", says what each means.
groups:
  - name: erwik
    rules:
      - alert: ErwikDown
        expr: up{job="erwik"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          action: "Run erwik doctor there. The other nodes serve on; start it again with its data directory."
      - alert: ErwikNotReady
        expr: erwik_ready == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is not ready"
          action: "erwik status names the reason, most often a join that is refused or an address that does not answer."
      - alert: ErwikPeerDown
        expr: erwik_peer_up == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has had no link to {{ $labels.peer }} for 5 minutes"
          action: "erwik doctor on both nodes names the last error. If the node will not come back: erwik network forget."
      - alert: ErwikLag
        expr: erwik_peer_lag_seconds > 60 and on (instance, peer) erwik_peer_up == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer }} and {{ $labels.instance }} have differed for {{ $value }} s (direction {{ $labels.dir }})"
          action: "erwik network links shows a link that is slow or only half up; a full disk on either side stops copying too."
      - alert: ErwikSplit
        expr: sum by (instance) (erwik_mesh_nodes{state=~"self|alive"}) < 0.5 * sum by (instance) (erwik_mesh_nodes)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} reaches less than half of the nodes"
          action: "The network is split. Saves on both sides are kept and merged when it heals; mend the network."
      - alert: ErwikConflictsOpen
        expr: min_over_time(erwik_conflicts_open[24h]) > 0
        for: 5m
        labels:
          severity: info
        annotations:
          summary: "{{ $value }} pages on {{ $labels.instance }} have been in conflict for a day"
          action: "Open /-/conflicts; each page shows both texts and takes one edit to resolve."
      - alert: ErwikDiskLow
        expr: erwik_disk_free_bytes < 0.1 * erwik_disk_size_bytes
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "less than a tenth of the disk of {{ $labels.instance }} is free"
          action: "Free space. Saves are refused (507) when erwik_disk_free_bytes falls below erwik_disk_reserve_bytes; reads go on."
      - alert: ErwikDiskFull
        expr: erwik_disk_free_bytes < erwik_disk_reserve_bytes
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses saves: its disk is full"
          action: "Free space; saves resume by themselves."
      - alert: ErwikDiskDamaged
        expr: increase(erwik_damage_total[1h]) > 0 or erwik_repaired == 1 or erwik_scrub_damaged > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the disk of {{ $labels.instance }} gave back other bytes than were written"
          action: "The node repairs itself and pulls what is missing. Look at the disk; erwik doctor names the file and the folder with the damaged one. The alert goes on until the node is restarted, or the next rounds of the scrub find nothing."
      - alert: ErwikSavesMissing
        expr: erwik_regressed == 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "acknowledged saves are missing on {{ $labels.instance }}"
          action: "Look at its disk, and keep the other nodes up: what is missing is pulled back from them."
      - alert: ErwikMeshAlarm
        expr: increase(erwik_alarms_total{kind=~"fork|twin|full|state|lost_saves|hostile|version"}[10m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} raised the alarm {{ $labels.kind }}"
          action: "erwik doctor says whom it is about and what to do."
      - alert: ErwikOverload
        expr: sum by (instance) (rate(erwik_refused_total[5m])) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value }} requests a second for want of room"
          action: "See by class in the dashboard what it is; send readers to other nodes, or block the address that floods."
      - alert: ErwikServiceDown
        expr: max by (service) (erwik_service_working) == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "no instance of the service {{ $labels.service }} works"
          action: "erwik service describe {{ $labels.service }} shows why. If it is no longer needed: erwik service rm."
      - alert: ErwikCertificateEnds
        expr: erwik_tls_certificate_end_seconds - time() < 14 * 24 * 3600
        labels:
          severity: warning
        annotations:
          summary: "the certificate of {{ $labels.instance }} ends within 14 days"
          action: "Replace the certificate files. With --acme, erwik doctor says why the renewal fails."
      - alert: ErwikProblem
        expr: erwik_problems > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a problem with its {{ $labels.part }}"
          action: "erwik doctor names it, and says what to do."
      - alert: ErwikBackupFailed
        expr: erwik_backup_failed == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "the scheduled backup of {{ $labels.instance }} fails"
          action: "erwik doctor names the cause. Earlier backups stay, and the node retries every five minutes."
      - alert: ErwikBackupOverdue
        expr: erwik_backup_deadline_seconds < time()
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: "the scheduled backup of {{ $labels.instance }} is overdue"
          action: "Run erwik doctor, and check that the disk of --backup-dir responds."

# These alerts say when somebody should look at the clusters. docs/TROUBLE.md says what to do about each of them.
# alerts.test.yml tests them.
groups:
  - name: clusters
    rules:
      - alert: NodeDown
        expr: up == 0 or picture_participant_connected == 0
        for: 1m
        annotations:
          summary: '{{ or $labels.node $labels.instance }} does not answer.'

      - alert: NoLeader
        expr: absent(raft_is_leader == 1)
        for: 15s
        annotations:
          summary: The music cluster has no leader, so nothing can be written.

      - alert: LeaderChangesOften
        expr: sum(increase(raft_leaderships_total[10m])) > 3
        annotations:
          summary: The music cluster has elected {{ printf "%.0f" $value }} leaders in ten minutes.

      # The node has not applied what was committed a minute ago. A limit in entries would depend on the load.
      - alert: FollowerFarBehind
        expr: raft_last_applied < scalar(max(raft_commit_index offset 1m))
        for: 30s
        annotations:
          summary: '{{ $labels.instance }} is more than a minute behind the leader.'

      - alert: NodeNotReady
        expr: raft_ready == 0
        for: 15s
        annotations:
          summary: '{{ $labels.instance }} runs and serves no client. Its /readyz says why.'

      - alert: FollowerInTrouble
        expr: raft_follower_trouble == 1
        for: 15s
        annotations:
          summary: 'The leader, node {{ $labels.leader }}, reports node {{ $labels.follower }} as {{ $labels.trouble }}.'

      - alert: InDoubtForLong
        expr: picture_in_doubt_seconds > 60
        annotations:
          summary: '{{ $labels.node }} has waited for a decision for {{ humanizeDuration $value }}. Its pictures are locked.'

      - alert: ParticipantTooSlow
        expr: picture_participant_too_slow == 1
        for: 15s
        annotations:
          summary: '{{ $labels.node }} votes too late, so no transaction commits.'

      - alert: DiskStalled
        expr: disk_stalled == 1
        for: 15s
        annotations:
          summary: The disk of {{ or $labels.node $labels.instance }} finishes no work.

      - alert: DiskNearlyFull
        expr: disk_free_ratio < 0.1
        for: 1m
        annotations:
          summary: '{{ or $labels.node $labels.instance }} has {{ humanizePercentage $value }} of its disk left.'

      - alert: CertificateExpiresSoon
        expr: min by (node) (certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        annotations:
          summary: 'The certificate of {{ $labels.node }} expires in {{ humanizeDuration $value }}.'

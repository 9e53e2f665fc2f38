# promtool test rules operating/alerts.test.yml
#
# Each rule: shortly before it is due, and when it is.
rule_files: [alerts.yml]
evaluation_interval: 5s

tests:
  - name: a node is down, and a participant, which the coordinator reports
    interval: 5s
    input_series:
      - {series: 'up{instance="b:8080"}', values: '1 0x30'}
      - {series: 'picture_participant_connected{node="grpc-node2"}', values: '1 0x30'}
      - {series: 'picture_participant_connected{node="grpc-node1"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 60s, alertname: NodeDown}
      - eval_time: 65s
        alertname: NodeDown
        exp_alerts:
          - exp_labels: {instance: 'b:8080'}
            exp_annotations: {summary: 'b:8080 does not answer.'}
          - exp_labels: {node: grpc-node2}
            exp_annotations: {summary: grpc-node2 does not answer.}

  - name: a participant votes too late, and the disk of the coordinator hangs
    interval: 5s
    input_series:
      - {series: 'picture_participant_too_slow{node="grpc-node2"}', values: '0 1x30'}
      - {series: 'picture_participant_too_slow{node="grpc-node1"}', values: '0x30'}
      - {series: 'disk_stalled{node="http-node1"}', values: '0 1x30'}
    alert_rule_test:
      - {eval_time: 15s, alertname: ParticipantTooSlow}
      - eval_time: 20s
        alertname: ParticipantTooSlow
        exp_alerts:
          - exp_labels: {node: grpc-node2}
            exp_annotations: {summary: 'grpc-node2 votes too late, so no transaction commits.'}
      - {eval_time: 15s, alertname: DiskStalled}
      - eval_time: 20s
        alertname: DiskStalled
        exp_alerts:
          - exp_labels: {node: http-node1}
            exp_annotations: {summary: The disk of http-node1 finishes no work.}

  - name: the leader dies, and the others elect none
    interval: 5s
    input_series:
      - {series: 'raft_is_leader{instance="a"}', values: '1x3 stale'}
      - {series: 'raft_is_leader{instance="b"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 30s, alertname: NoLeader}
      - eval_time: 35s
        alertname: NoLeader
        exp_alerts:
          - exp_annotations: {summary: 'The music cluster has no leader, so nothing can be written.'}

  - name: three elections in ten minutes are no reason to look, six are
    interval: 1m
    input_series:
      - {series: 'raft_leaderships_total{instance="a"}', values: '1x10 1+1x3 4x10'}
      - {series: 'raft_leaderships_total{instance="b"}', values: '0x10 0x3 0+1x3 3x10'}
    alert_rule_test:
      - {eval_time: 12m, alertname: LeaderChangesOften}
      - eval_time: 19m
        alertname: LeaderChangesOften
        exp_alerts:
          - exp_annotations: {summary: The music cluster has elected 6 leaders in ten minutes.}

  - name: a follower stands still while the others go on; one that is seconds behind is in order
    interval: 5s
    input_series:
      - {series: 'raft_commit_index{instance="a"}', values: '0+10000x60'}
      - {series: 'raft_last_applied{instance="a"}', values: '0+10000x60'}
      - {series: 'raft_last_applied{instance="b"}', values: '0x2 0+10000x60'}
      - {series: 'raft_last_applied{instance="c"}', values: '0+10000x12 120000x60'}
    alert_rule_test:
      - {eval_time: 150s, alertname: FollowerFarBehind}
      - eval_time: 155s
        alertname: FollowerFarBehind
        exp_alerts:
          - exp_labels: {instance: c}
            exp_annotations: {summary: c is more than a minute behind the leader.}

  - name: a participant waits for a coordinator that does not come back
    interval: 5s
    input_series:
      - {series: 'picture_in_doubt_seconds{node="grpc-node1"}', values: '0+5x30'}
      - {series: 'picture_in_doubt_seconds{node="grpc-node2"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 60s, alertname: InDoubtForLong}
      - eval_time: 65s
        alertname: InDoubtForLong
        exp_alerts:
          - exp_labels: {node: grpc-node1}
            exp_annotations: {summary: grpc-node1 has waited for a decision for 1m 5s. Its pictures are locked.}

  - name: a disk fills up
    interval: 5s
    input_series:
      - {series: 'disk_free_ratio{instance="a"}', values: '0.5x3 0.05x30'}
      - {series: 'disk_free_ratio{node="grpc-node1"}', values: '0.11x30'}
    alert_rule_test:
      - {eval_time: 75s, alertname: DiskNearlyFull}
      - eval_time: 80s
        alertname: DiskNearlyFull
        exp_alerts:
          - exp_labels: {instance: a}
            exp_annotations: {summary: a has 5% of its disk left.}

  - name: a certificate expires in two weeks, as its node and another one say
    interval: 5s
    input_series:
      - {series: 'certificate_expiry_timestamp_seconds{node="grpc-node1", instance="a"}', values: '1209660x30'}
      - {series: 'certificate_expiry_timestamp_seconds{node="grpc-node1", instance="b"}', values: '1209660x30'}
      - {series: 'certificate_expiry_timestamp_seconds{node="http-node1", instance="b"}', values: '9999999x30'}
    alert_rule_test:
      - {eval_time: 60s, alertname: CertificateExpiresSoon}
      - eval_time: 65s
        alertname: CertificateExpiresSoon
        exp_alerts:
          - exp_labels: {node: grpc-node1}
            exp_annotations: {summary: The certificate of grpc-node1 expires in 13d 23h 59m 55s.}

  - name: one music node is not ready for an election, and another one cannot reach its leader
    interval: 5s
    input_series:
      - {series: 'raft_ready{instance="a"}', values: '1 0 0 1x30'}
      - {series: 'raft_ready{instance="b"}', values: '1 0x30'}
      - {series: 'raft_follower_trouble{leader="1", follower="2", trouble="cut_off"}', values: '0 1x30'}
      - {series: 'raft_follower_trouble{leader="1", follower="2", trouble="slow"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 15s, alertname: NodeNotReady}
      - {eval_time: 15s, alertname: FollowerInTrouble}
      - eval_time: 20s
        alertname: NodeNotReady
        exp_alerts:
          - exp_labels: {instance: b}
            exp_annotations: {summary: b runs and serves no client. Its /readyz says why.}
      - eval_time: 20s
        alertname: FollowerInTrouble
        exp_alerts:
          - exp_labels: {leader: '1', follower: '2', trouble: cut_off}
            exp_annotations: {summary: 'The leader, node 1, reports node 2 as cut_off.'}

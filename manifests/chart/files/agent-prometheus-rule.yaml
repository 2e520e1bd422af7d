# docs/operate/monitoring.md has the runbook of each alert. The rules expect the metrics of one cluster.
#
# An agent has no volume metrics while it is down, or before its first round. So that this neither resolves an alert nor resets its timer,
# each rule about a PVC ends with a term that keeps its current alerts until an agent reports again. The rules also drop the labels of the
# pod, which change with a restart.
#
# While VolumePeerUnreachable fires, the rules for what follows from that keep the alerts that are already firing, but start no new ones.
# They don't go by the metric of the peer, because a link that often fails for a moment would then keep resetting their timers.
#
# The Prometheus of OpenShift gives each series the namespace of the pod, and has the namespace of the PVC in exported_namespace.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: rook-clusterset-agent
  namespace: rook-ceph
spec:
  groups:
    - name: rook-clusterset-volumes
      rules:
        - alert: VolumePeerUnreachable
          # An agent without a mirrored volume has no peer to miss. The agent can take 90 seconds to notice an outage, and the scrape and the
          # evaluation 30 seconds each, so the alert fires within five minutes.
          expr: |
            group (
              rook_clusterset_agent_peer_up == 0 and on () rook_clusterset_volume_state{role=~"primary|standby"}
              or
              ALERTS{alertname="VolumePeerUnreachable"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
            )
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: The other site is unreachable
            description: >-
              The volume agent can't reach Ceph in the other cluster, so that site or the link to it may be down. Run
              `kubectl rook-clusterset volume status OTHER_CONTEXT THIS_CONTEXT -A` with the kubectl contexts of your two clusters. It
              doesn't change anything, works while a cluster is down, shows how old the copies are, and prints the failover command if you
              need one.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/use/disaster.md
        - alert: VolumeNotProtected
          # The state pending only counts if the alert is already active, or if the PVC has gone without a first copy for six hours.
          # The state new-clone doesn't count, because the agent reports a clone as unprotected once it is four hours old.
          expr: |
            group by (namespace, exported_namespace, persistentvolumeclaim) (
              rook_clusterset_volume_state{state=~"unprotected|problem|unknown"}
              or
              rook_clusterset_volume_state{state="pending"}
                and on (namespace, exported_namespace, persistentvolumeclaim) (
                  ALERTS{alertname="VolumeNotProtected"}
                  or
                  rook_clusterset_volume_state{state="pending"} offset 6h
                    unless on (namespace, exported_namespace, persistentvolumeclaim)
                      last_over_time(rook_clusterset_volume_state{state="protected"}[6h])
                )
              or
              ALERTS{alertname="VolumeNotProtected"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
            ) unless on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
            or
            group by (namespace, exported_namespace, persistentvolumeclaim) (
              ALERTS{alertname="VolumeNotProtected", alertstate="firing"}
                and on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
            )
          for: 15m
          labels: {severity: critical}
          annotations:
            summary: A PVC that should be protected isn't
            description: >-
              PVC {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.persistentvolumeclaim }} may not survive the loss of
              its cluster. Its Events and `kubectl rook-clusterset volume status` show why.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumenotprotected
        - alert: VolumeNamespaceUndecided
          expr: |
            group by (namespace, exported_namespace) (
              rook_clusterset_volumes_undecided > 0
              or
              ALERTS{alertname="VolumeNamespaceUndecided"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
            )
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: Nobody has decided whether a namespace needs copies of its PVCs
            description: >-
              The PVCs in namespace {{ or $labels.exported_namespace $labels.namespace }} have no copy, so they wouldn't survive the loss
              of this cluster. Label the namespace rook-clusterset.io/protect=true, or rook-clusterset.io/protect=false if it doesn't
              need copies.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumenamespaceundecided
        - alert: VolumeShadowedByNewPVC
          expr: |
            group by (namespace, exported_namespace, persistentvolumeclaim) (
              rook_clusterset_volume_shadowed
              or
              ALERTS{alertname="VolumeShadowedByNewPVC"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
            )
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: A new PVC shadows a mirrored volume
            description: >-
              PVC {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.persistentvolumeclaim }} in this cluster isn't bound to
              its mirrored volume, so the application gets an empty volume here instead of its data. `kubectl rook-clusterset volume rebind`
              corrects that, and retains the other volume.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumeshadowedbynewpvc
        - alert: VolumeOutdatedInUse
          expr: |
            group by (namespace, exported_namespace, persistentvolumeclaim) (
              rook_clusterset_volume_outdated_in_use
              or
              ALERTS{alertname="VolumeOutdatedInUse"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
            )
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: An application runs on outdated data after a disaster
            description: >-
              A pod in this cluster uses PVC {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.persistentvolumeclaim }},
              although the other cluster has taken it over by force. A resync discards whatever the pod writes. Stop the application here.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumeoutdatedinuse
        - alert: VolumeCopyTooOld
          expr: |
            group by (namespace, exported_namespace, persistentvolumeclaim) (
              rook_clusterset_volume_copy_age_seconds > 3 * rook_clusterset_volume_snapshot_interval_seconds
              or
              ALERTS{alertname="VolumeCopyTooOld"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
            ) unless on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
            or
            group by (namespace, exported_namespace, persistentvolumeclaim) (
              ALERTS{alertname="VolumeCopyTooOld", alertstate="firing"}
                and on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
            )
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: The copy of a PVC is too old
            description: >-
              The copy of PVC {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.persistentvolumeclaim }} is more than three
              snapshot intervals old, so a disaster would lose more data than planned. Run "kubectl rook-clusterset volume status" to see
              whether the cause is the snapshot scheduler in Ceph's mgr, rbd-mirror, the link or a slow transfer.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumecopytooold
        - alert: VolumeCopyDiffers
          # A released volume isn't verified again, so its alert would never resolve. Another volume may also have taken its PVC's name.
          expr: |
            group by (namespace, exported_namespace, persistentvolumeclaim) (
              rook_clusterset_volume_verification_different == 1
                unless on (persistentvolume) rook_clusterset_volume_state{state="released"}
              or
              ALERTS{alertname="VolumeCopyDiffers"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
            )
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: The copy of a PVC has wrong data
            description: >-
              The last verification found that the copy of PVC
              {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.persistentvolumeclaim }} differs from the original. Repair it
              while both clusters work.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumecopydiffers
        - alert: VolumeVerificationOverdue
          expr: |
            group by (namespace, exported_namespace, persistentvolumeclaim) (
              time() - rook_clusterset_volume_verification_due_timestamp_seconds > 24 * 3600
              or
              ALERTS{alertname="VolumeVerificationOverdue"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
            ) unless on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
            or
            group by (namespace, exported_namespace, persistentvolumeclaim) (
              ALERTS{alertname="VolumeVerificationOverdue", alertstate="firing"}
                and on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
            )
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: The verification of a copy is overdue
            description: >-
              The copy of PVC {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.persistentvolumeclaim }} was due to be
              verified more than a day ago, so damage to it could go unnoticed.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumeverificationoverdue
        - alert: VolumeRecoveryPointsNotTaken
          expr: |
            group by (namespace, exported_namespace, persistentvolumeclaim) (
              rook_clusterset_volume_recovery_points_failing == 1
              or
              ALERTS{alertname="VolumeRecoveryPointsNotTaken"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
            ) unless on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
            or
            group by (namespace, exported_namespace, persistentvolumeclaim) (
              ALERTS{alertname="VolumeRecoveryPointsNotTaken", alertstate="firing"}
                and on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
            )
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: A PVC isn't getting its recovery points
            description: >-
              PVC {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.persistentvolumeclaim }} isn't getting its recovery
              points. The PVC's Events in this cluster say why.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumerecoverypointsnottaken
        - alert: VolumeRecoveryPointsDeletedEarly
          expr: |
            group by (namespace, exported_namespace, persistentvolumeclaim) (
              rook_clusterset_volume_recovery_points_deleted_early > 0
            )
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: Recovery points were deleted for lack of space
            description: >-
              PVC {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.persistentvolumeclaim }} has lost some recovery
              points, because its pool was running out of space. The PVC's Events in this cluster list them.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumerecoverypointsdeletedearly
        - alert: VolumePoolExhausted
          expr: |
            group by (pool) (
              rook_clusterset_recovery_points_pool_exhausted == 1
              or
              ALERTS{alertname="VolumePoolExhausted"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
            )
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: A pool with recovery points is almost full
            description: >-
              Pool {{ $labels.pool }} has less than a tenth of its capacity free, and the volume agent may not delete any more recovery
              points. Mirroring stops when the pool is full.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumepoolexhausted
        - alert: VolumeReleasedNotPruned
          # A namespace that makes a PVC for each build has hundreds of these volumes, so the alert is about the namespace.
          expr: |
            group by (namespace, exported_namespace) (
              time() - rook_clusterset_volume_released_timestamp_seconds > 7 * 24 * 3600
              or
              ALERTS{alertname="VolumeReleasedNotPruned"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
            )
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: The volumes of deleted PVCs still take up space
            description: >-
              Namespace {{ or $labels.exported_namespace $labels.namespace }} has volumes whose PVCs were deleted more than a week ago,
              and which still take up space in both clusters. `kubectl rook-clusterset volume status` shows their size, and the command that
              deletes them.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumereleasednotpruned
        - alert: VolumeAgentMissing
          expr: absent(time() - rook_clusterset_agent_last_round_timestamp_seconds < 5 * 60)
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: The volume agent isn't working
            description: >-
              The volume agent isn't running, can't be scraped, or has stopped completing its rounds. Ceph keeps mirroring, but new PVCs
              aren't protected, and the other volume alerts of this cluster can't be trusted.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumeagentmissing

// SPDX-License-Identifier: Apache-2.0
import { off, on, unknown } from './condition-text.ts';
import type { ConditionText } from './condition-text.ts';
import { progressTexts, rolloutConditions } from './rollout-table.ts';

const quorumLost = [
  'A shard or the meta group has lost the majority of its voters. The message names the unavailable pods, the lost volumes and the volumes to keep.',
  'Do not delete the volumes to keep. Bring the unavailable pods back; if too many volumes are lost, see [lost quorum](../operations/node-failure.md#quorum-loss).',
] as const;

const paused = unknown(
  '`spec.paused` is true: reconciliation is paused.',
  'Set it to false when you are done: [pause](../operations/kubernetes.md#pause-reconciliation).',
);

/**
 * All conditions of a ShortLinkCluster and their possible reasons. The type checker rejects any condition or reason
 * that is not listed here, and the reference page is generated from this table.
 */
export const conditionTable = {
  Ready: {
    meaning: 'Redirects and writes are served.',
    reasons: {
      Serving: on('A pod is ready, and every shard has a leader.', ''),
      ServingIsolated: on(
        'This home region serves its own shards, but cannot reach the meta group in the first region.',
        'See `RegionsHealthy`.',
      ),
      Isolated: off(
        'This region cannot reach the first region, and serves only stale redirects.',
        'See `RegionsHealthy`.',
      ),
      Suspended: off('The cluster is suspended, and has no pods.', 'Set `spec.suspend` to false.'),
      QuorumLost: off(...quorumLost),
      TokenRejected: unknown(
        'The nodes reject the admin token, so the operator cannot read their state. Redirects are not affected.',
        'Wait up to two minutes for the kubelet to update the Secret in the pods. If the Secret in the message was deleted, create it again with any token.',
      ),
      NoPodReady: off(
        'No pod is ready.',
        "This is normal during creation. Otherwise check `Degraded`, and the pods' events and logs.",
      ),
      NoAnswer: off(
        'Pods are ready, but none reports the cluster state to the operator, or the cluster has not formed yet.',
        'Check whether a NetworkPolicy or [service mesh](../operations/security.md#in-a-service-mesh) blocks the operator from port 8086, and whether the meta group has [quorum](../operations/node-failure.md#quorum-loss).',
      ),
      ShardsWithoutLeader: off(
        'The listed shards reject writes and serve only stale redirects.',
        'An election takes seconds. If this persists, check the network between the pods and see [quorum loss](../operations/node-failure.md#quorum-loss).',
      ),
    },
  },
  Progressing: {
    meaning: 'The operator is changing the cluster or waiting. The message has the details.',
    reasons: {
      AsWanted: off('The cluster matches its spec.', ''),
      Refused: unknown(
        'The cluster does not match its spec, because a change was rejected. A wait for `Progressing=false` therefore times out.',
        'Follow the message, or revert the change.',
      ),
      Paused: paused,
      ...progressTexts,
    },
  },
  Degraded: {
    meaning:
      'Something has failed or was rejected, and may require action. `Ready` shows whether the cluster is still serving.',
    reasons: {
      Whole: off('Every node is alive.', ''),
      Suspended: off('The cluster is suspended.', ''),
      NoAnswer: unknown(
        'No node reports liveness, and no pod shows a problem. This is normal during startup.',
        'See `Ready`.',
      ),
      QuorumLost: on(...quorumLost),
      StepFailed: on(
        'The API server or the cluster rejected the last step. It is retried with exponential backoff.',
        'Fix the cause in the message, such as a missing permission, a quota or an admission webhook. A conflict with another operator resolves automatically, unless two installations watch the same namespace.',
      ),
      Refused: on(
        'The operator rejected a spec change that would reduce redundancy or cannot succeed, did not delete a volume that may belong to another cluster, or found pods of a release that it does not support. Unrelated work continues.',
        'Follow the message, or revert the change. See [scaling down](../operations/scaling.md#scale-down-is-rejected-or-stuck), [volume expansion](../operations/scaling.md#expand-volumes), [unsupported releases](../operations/upgrade.md#upgrade-from-an-earlier-release), [storage classes](../operations/scaling.md#change-the-storage-class) and [volumes from another cluster](../operations/restore.md#volumes-from-another-cluster).',
      ),
      OtherCluster: on(
        'The pods belong to different clusters, for example after a restore that left old volumes in place. The status describes the cluster in which most pods reach a leader.',
        'Decide which cluster to keep. See [volumes from another cluster](../operations/restore.md#volumes-from-another-cluster).',
      ),
      NodesFenced: on(
        'The nodes listed in `spec.fencedNodes` are stopped.',
        'Remove them from the list when you have finished. See [fencing](../operations/node-failure.md#fence-a-node).',
      ),
      PodRefused: on(
        'A quota, LimitRange, Pod Security admission or webhook rejects a pod or its volume claim.',
        'Fix the cause in the message. The operator triggers a retry every 30 seconds.',
      ),
      PodNotReady: on(
        'A pod fails to start, or has been unready for more than a minute. The message quotes the scheduler, kubelet, volume provisioner or node.',
        'Run `kubectl describe pod` and `kubectl logs --previous`. See [troubleshooting](../operations/troubleshooting.md#a-node-does-not-start), or [roll back](../operations/upgrade.md#roll-back).',
      ),
      RegionProblem: on('The regions are misconfigured, or this region cannot reach another.', 'See `RegionsHealthy`.'),
      Left: off('The region has left the cluster.', ''),
      PeersDisconnected: on(
        'Two running nodes cannot reach each other. Evictions and restarts that would cost a shard its quorum are blocked.',
        'Check the [network between them](../operations/runbooks/ShortLinkNodesCutOff.md).',
      ),
      NodeNotAlive: on(
        'Nodes send no heartbeats, and are SUSPECT, DOWN or OUT. Other reasons take precedence, but their messages also name these nodes.',
        'Unless the node is restarting, see [node failure](../operations/node-failure.md).',
      ),
    },
  },
  Scaling: {
    meaning: 'The number of nodes is being changed.',
    reasons: {
      Scaling: progressTexts.Scaling,
      NumberOfNodesAsWanted: off('The number of nodes matches the spec, or the change was rejected.', ''),
      Paused: paused,
    },
  },
  Upgrading: {
    meaning: 'A rolling update is in progress.',
    reasons: {
      Upgrading: progressTexts.Upgrading,
      PodsAsWanted: off('Every pod uses the current template.', ''),
      Paused: paused,
    },
  },
  StorageResizing: {
    meaning: 'Volumes are being expanded.',
    reasons: {
      Resizing: progressTexts.Resizing,
      VolumesAsWanted: off('No volume is being expanded. `Degraded` lists volumes that cannot expand.', ''),
      Paused: paused,
    },
  },
  UploadsHealthy: {
    meaning: 'Data that is due for upload reaches the object store.',
    reasons: {
      Uploading: on('Uploads are succeeding, and every shard has fewer than four generations pending.', ''),
      Failing: off(
        "A node's object store requests fail after all retries. Reads and writes continue until the backlog is too large (`Behind`).",
        'Check the endpoint, DNS, credentials, permissions and bucket capacity. See [object store outages](../operations/object-store.md#object-store-outages).',
      ),
      NoObjectStore: unknown(
        'No object store is configured.',
        '[Add one](../operations/object-store.md) if you need backups. Without it, losing all volumes loses all data.',
      ),
      WrongSchedule: off(
        '`spec.chunks.uploadSchedule` or its time zone is invalid. Nodes still upload by size and age.',
        'Correct the value named in the message.',
      ),
      NoAnswer: unknown('No node reports its upload status.', 'See `Ready`.'),
      Behind: off(
        'A shard has four or more generations pending. Writes are rejected once 16 are pending and they exceed `spec.chunks.maxHotSize`.',
        'Check whether the object store is [unavailable](../operations/object-store.md#object-store-outages) or too slow.',
      ),
      Late: off(
        'An upload requested more than an hour ago has not completed.',
        'Find the shards with `kubectl shortlink status`, then see `Behind`.',
      ),
    },
  },
  BackupsCurrent: {
    meaning:
      'The newest backup is recent, in the bucket, and intact. Absent if `spec.backup.url` is empty, or backups were never configured.',
    reasons: {
      Current: on('Backups and verifications are on schedule.', ''),
      NoBackupYet: unknown('The bucket has no backup yet.', 'Wait, or run `kubectl shortlink backup create`.'),
      NoAnswer: unknown('No node reports the state of backups.', 'See `Ready`.'),
      NoBackupUrl: off(
        'The spec configures backups, or the cluster has made some, but `spec.backup.url` is not set.',
        'Set `spec.backup.url`, or set it to `""` if the cluster needs no backups.',
      ),
      WrongSchedule: off(
        '`spec.backup.schedule` or its time zone is invalid, so only the interval applies.',
        'Correct the field.',
      ),
      BackupOverdue: off(
        'A scheduled backup has not completed, or the newest backup is not in the backup store or has a future date.',
        'Run `kubectl shortlink backup create`, which shows the error.',
      ),
      VerificationOverdue: off(
        'The newest backup cannot be read or failed its verification, or a scheduled verification has not completed.',
        'Run `kubectl shortlink backup verify`, which shows the error.',
      ),
      BackupUnlocked: off(
        'The bucket uses Object Lock, but the locks of the last backup’s objects could not be extended.',
        'See [versioned and locked buckets](../operations/backup.md#versioned-and-locked-buckets).',
      ),
      BackupDamaged: off(
        'A backup has missing or corrupt objects, which the message names.',
        'See [verify backups](../operations/backup.md#verify-backups).',
      ),
    },
  },
  JobsHealthy: {
    meaning: 'Clicks are committed, and expired data is deleted.',
    reasons: { Running: on('No node reports a problem with this work.', '') },
  },
  RingBalanced: {
    meaning: 'All chunk copies are on their assigned nodes, and those nodes are alive.',
    reasons: {
      Balanced: on('No chunk needs to be copied or moved.', ''),
      NoAnswer: unknown('No node reports the state of the ring.', 'See `Ready`.'),
      CopiesUnreachable: off(
        'Nodes that hold replicas or chunk copies send no heartbeats, and are not OUT yet. The message names them, and the brake if it is on.',
        'Their data is copied to other nodes after `spec.ring.outAfter`, unless they are held or [the brake](../operations/node-failure.md#the-rebalancing-brake) is on.',
      ),
      UnderReplicated: off(
        'Chunks have fewer local copies than `spec.chunks.redundancy`. They are still in the object store.',
        'Copies are [restored automatically](../operations/runbooks/ShortLinkChunksUnderReplicated.md) if enough nodes have disk space.',
      ),
      Moving: off('Chunks are being copied to other nodes, after nodes joined or left.', ''),
    },
  },
  CertificatesValid: {
    meaning:
      'The node certificates are valid. The message shows their expiry, how they are renewed, and any pods that the operator contacts without TLS.',
    reasons: {
      Issued: on('Valid, and renewed by the operator or by cert-manager.', ''),
      Given: on('Valid. In mode `Secret`, renewal is manual.', 'Renew the Secret before the time in the message.'),
      RotatingAuthority: on('The CA is being rotated. Nodes trust both CAs until all use the new certificate.', ''),
      ExpiresSoon: on(
        'Less than half of `spec.tls.renewBefore` remains, and the certificate has not been renewed.',
        'In mode `Secret`, renew it. Otherwise check the operator, `spec.paused` and cert-manager. See [certificates](../operations/security.md#certificates-on-kubernetes).',
      ),
      Disabled: off(
        '`spec.tls.mode` is `Disabled`: traffic between nodes is not encrypted.',
        'No action is needed if this is intended.',
      ),
      Expired: off(
        'The certificate has expired, so nodes cannot open new connections to each other.',
        'Follow the steps for `ExpiresSoon` immediately.',
      ),
      NotYetValid: off(
        "According to the operator's clock, the certificate or CA is not valid yet. If that clock is correct, nodes cannot open new connections to each other.",
        'Correct the clocks. If this persists, delete the Secret named in the message, or renew it in mode `Secret`. See [certificates that are not yet valid](../operations/security.md#certificates-that-are-not-yet-valid).',
      ),
      SecretMissing: off(
        'The certificate Secret does not exist yet. A new cluster waits for it.',
        'In mode `Secret`, create it. In mode `CertManager`, check the Certificate. Otherwise wait.',
      ),
      SecretDamaged: off(
        'The key does not match the certificate, or no CA in `ca.crt` signed it.',
        'In mode `Managed`, the operator repairs the Secret. Otherwise replace it.',
      ),
      SecretNotOurs: off(
        'A Secret with that name exists but does not belong to this cluster, so the operator does not modify it.',
        'Delete it, choose another cluster name, or use mode `Secret`.',
      ),
      NamesMissing: off(
        'The certificate does not contain the names of the pods, so nodes reject it, or that of the API Service, so the applications of ShortLinkAPIKeys do.',
        'Issue it for `*.NAME-nodes.NAMESPACE.svc` and `NAME-api.NAMESPACE.svc`.',
      ),
      CertManagerMissing: off(
        'The API server does not serve `cert-manager.io/v1`, or the operator lacks permission to use it.',
        'Install cert-manager, or choose another mode.',
      ),
    },
  },
  ZonesKnown: {
    meaning: 'The zone of every pod is known, so replicas and chunk copies are spread over zones.',
    reasons: {
      Known: on('The zone of every pod is known.', ''),
      NodesNotReadable: off(
        'The operator lacks permission to read Kubernetes Nodes (`watchMachines: false`), or cannot find the Node of a pod.',
        'If you use zones, [grant the permission](../operations/kubernetes.md#rbac).',
      ),
      NoLabel: off(
        'The machine lacks the label in `spec.scheduling.zoneLabel`. Pods and replicas are still spread over machines.',
        'Add the label if you use zones.',
      ),
    },
  },
  PodsSpread: {
    meaning: 'Every pod runs on a different machine, so a machine failure affects only one node.',
    reasons: {
      Apart: on('Every pod runs on a different machine.', ''),
      MachineShared: off(
        'Several pods share a machine. The message lists them, and the shards that would lose quorum if it failed.',
        'If quorum is at risk, see [two pods share a machine](../operations/node-failure.md#two-pods-share-a-machine).',
      ),
    },
  },
  Monitored: {
    meaning:
      'A PodMonitor selects the pods. This condition is present only if `spec.monitoring.podMonitor` is enabled.',
    reasons: {
      PodMonitor: on('There is a PodMonitor.', ''),
      NoPodMonitors: off(
        'The PodMonitor CRD is not installed, or the operator lacks permission to list PodMonitors.',
        'Install the Prometheus operator, or [configure scraping manually](../operations/monitoring.md).',
      ),
    },
  },
  RegionsHealthy: {
    meaning:
      'All [regions](../operations/regions.md#regions-on-kubernetes) are connected and correctly configured. This condition is present only in a cluster with regions.',
    reasons: {
      Connected: on('Every region has a live node, and the pods reach all live nodes.', ''),
      NoAnswer: unknown('No node reports the regions. This is normal during startup.', 'See `Ready`.'),
      PeersUnreachable: off(
        'A pod cannot connect to other nodes. The message names their addresses.',
        'Check `join`, `peerHost` and `peerCIDRs` in `spec.region`, DNS, and the routes to port 8083 in both directions.',
      ),
      CertificateRejected: off(
        'A pod cannot join, because the TLS handshake with the first region fails.',
        'Issue the [certificates](../operations/regions.md#share-a-ca) of all regions from one CA, for the host names that peers use.',
      ),
      DuplicateName: off(
        'Two ShortLinkClusters have the same `metadata.name` or `spec.region.name`.',
        'First [remove](../operations/regions.md#remove-a-lost-region) any nodes of the newer ShortLinkCluster that have joined, because they may be voters. Then delete it and its volume claims, and recreate it with another name.',
      ),
      TooFewNodes: off(
        'A region in `spec.regions.homes` does not exist, or has too few nodes for the voters of a shard.',
        'Increase `spec.replicas` in that region, or correct the list. The list is applied once all homes have enough nodes.',
      ),
      LevelTooLow: off(
        'A pod cannot join, because its release does not fit the feature level of the cluster.',
        'Follow the message. See [feature levels](../operations/upgrade.md#feature-levels).',
      ),
      JoinRejected: off('The cluster rejects a pod for another reason.', 'Follow the message.'),
      RegionUnavailable: off(
        'No node of another region is alive, or the first region has no meta group leader.',
        'Check that region and the network. If it is permanently lost, [remove it](../operations/regions.md#remove-a-lost-region).',
      ),
      Left: off(
        'The region has left the cluster, as `spec.region.leave` requests.',
        'Delete the ShortLinkCluster and its volume claims.',
      ),
    },
  },
  SizeAdvised: {
    meaning: 'The cluster has a recommended number of nodes.',
    reasons: {
      Odd: on('An odd number, and at least three.', ''),
      ReadReplicas: on('At least two, in a region that hosts only read replicas.', ''),
      TooFew: off(
        'Losing one node would stop writes. In a read-only region, it would stop redirects.',
        'Use at least three nodes in production, or two in a read-only region.',
      ),
      Even: off(
        'An even number of nodes tolerates no more failures than the odd number below it.',
        'Add one node, or remove one.',
      ),
    },
  },
  NodesCurrent: {
    meaning: 'The nodes run the operator’s release or a later one. An operator upgrade does not upgrade them.',
    reasons: {
      Current: on('No responding node is older than the operator.', ''),
      Outdated: off(
        'Some nodes lack the fixes of the operator’s release.',
        '[Upgrade the cluster](../operations/upgrade.md#upgrade-a-cluster-on-kubernetes).',
      ),
      NoAnswer: unknown('No node reports its release.', 'See `Ready`.'),
    },
  },
  DomainsSynced: {
    meaning: 'The domains match `spec.domains`. This condition is present only if that list is not empty.',
    reasons: {
      Synced: on('Every declared domain has its declared settings.', ''),
      Rejected: off(
        'The domains in the message were left unchanged. The others are up to date.',
        'Correct their entries.',
      ),
      Pending: unknown('The current spec has not been applied yet.', 'If this persists, see `Ready`.'),
    },
  },
  ...rolloutConditions,
  Paused: {
    meaning: 'The operator updates the status but changes nothing else.',
    reasons: {
      SpecPaused: on(
        '`spec.paused` is true.',
        'Set it to false when you are done: [pause](../operations/kubernetes.md#pause-reconciliation).',
      ),
      NotPaused: off('Reconciliation is active.', ''),
    },
  },
  Suspended: {
    meaning: 'There are no pods, and the volumes are kept.',
    reasons: {
      SpecSuspend: on(
        '`spec.suspend` is true.',
        'Set it to false to [resume the cluster](../operations/kubernetes.md#suspend-a-cluster).',
      ),
      NotSuspended: off('The cluster is not suspended.', ''),
    },
  },
} as const satisfies Readonly<Record<string, ConditionText>>;

export type ConditionType = keyof typeof conditionTable;

/** The reasons that a condition of this type can have. */
export type ReasonOf<T extends ConditionType> = T extends ConditionType
  ? keyof (typeof conditionTable)[T]['reasons'] & string
  : never;

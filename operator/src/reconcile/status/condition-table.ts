// SPDX-License-Identifier: Apache-2.0

interface ReasonText {
  /** The status that the condition has for this reason. */
  readonly status: 'True' | 'False' | 'Unknown';
  readonly meaning: string;
  /** What the user should do; empty when nothing. */
  readonly todo: string;
}

interface ConditionText {
  /** What the status `True` means. */
  readonly meaning: string;
  readonly reasons: Readonly<Record<string, ReasonText>>;
}

const progressTexts = {
  Creating: on(
    'The cluster is new: its objects, pods and volumes are being created, and its nodes form a cluster.',
    '',
  ),
  Scaling: on(
    'Nodes join, or are drained and leave.',
    'Nothing, as long as `status.plan.waitingFor` changes: see [scaling](../operations/scaling.md).',
  ),
  Upgrading: on(
    'Pods are replaced one by one, because their template has changed.',
    'Nothing, unless `Degraded` names a pod: see [a bad image](../operations/upgrade.md#roll-back).',
  ),
  Resizing: on('Volumes grow.', 'Nothing, unless it lasts: see [growth](../operations/scaling.md#expand-volumes).'),
  Replacing: on(
    'A lost node is being replaced, or a node is being drained.',
    'See [lost pods, volumes and machines](../operations/node-failure.md), if `status.plan.waitingFor` asks for something.',
  ),
  Recovering: on(
    'A member is not there: its pod starts again, or its machine does not answer.',
    'Nothing, if it ends soon. Otherwise see [lost pods, volumes and machines](../operations/node-failure.md).',
  ),
  Suspending: on('The pods are being deleted; the volumes stay.', ''),
  Resuming: on('All pods of a suspended cluster are coming back.', ''),
  Updating: on('Objects such as Services are being changed to what the spec asks for.', ''),
} as const;

const quorumLost = [
  'A shard or the meta group has lost the majority of its voters. The message names the unavailable pods, the lost volumes and the volumes to keep.',
  'Do not delete the volumes to keep. Bring the unavailable pods back; if too many volumes are lost, see [lost quorum](../operations/node-failure.md#quorum-loss).',
] as const;

const paused = unknown(
  '`spec.paused` is true: the operator does not work on it.',
  'Set it to false when you are done: [pause](../operations/upgrade.md#pause-reconciliation).',
);

/**
 * Every condition of a ShortLinkCluster, with every reason that it can have. The compiler allows no others, and the
 * reference page is generated from this table.
 */
export const conditionTable = {
  Ready: {
    meaning: 'Redirects and writes are served.',
    reasons: {
      Serving: on('A pod is ready, and every shard has a leader.', ''),
      Suspended: off('The cluster is suspended, and has no pods.', 'Set `spec.suspend` to false.'),
      QuorumLost: off(...quorumLost),
      TokenRejected: unknown(
        'The nodes reject the admin token, so the operator cannot read their state. Redirects are not affected.',
        'Wait until the kubelet has updated the Secret in the pods, which takes about a minute.',
      ),
      NoPodReady: off(
        'No pod serves requests.',
        'Wait while the cluster is being created. Otherwise look at `Degraded`, and at the events and logs of the pods.',
      ),
      NoAnswer: off(
        'Pods are ready, but none reports the state of the cluster to the operator; or the cluster has not formed yet.',
        'Does a NetworkPolicy, a [service mesh](../operations/security.md#in-a-service-mesh) or a changed token keep the operator from port 8086, or 8082 for pods of release 0.1? Has the meta group [a quorum](../operations/node-failure.md#quorum-loss)?',
      ),
      ShardsWithoutLeader: off(
        'Links of these shards cannot be written at the moment, and new ones not be followed.',
        'An election takes seconds. If it lasts longer, [a quorum is missing](../operations/node-failure.md#quorum-loss); start the pods that `Degraded` names.',
      ),
    },
  },
  Progressing: {
    meaning: 'The operator has steps to do, or waits for something; the message says what.',
    reasons: { AsWanted: off('Everything is as the spec asks for it.', ''), Paused: paused, ...progressTexts },
  },
  Degraded: {
    meaning: 'Something is wrong or was refused, and may need your help. The cluster may still serve: see `Ready`.',
    reasons: {
      Whole: off('Every node is alive.', ''),
      Suspended: off('The cluster is suspended.', ''),
      NoAnswer: unknown(
        'No node reports which nodes are alive, and no pod shows a problem. That is usual while a cluster starts.',
        'See `Ready`.',
      ),
      QuorumLost: on(...quorumLost),
      StepFailed: on(
        'The API server or the cluster refused the last step; the message has its words. The step is tried again, with growing pauses.',
        'Do what the message asks for: missing rights, a quota, an admission webhook. "Another operator is in charge" ends by itself, unless two operators watch the same namespace.',
      ),
      Refused: on(
        'The operator refuses a change of the spec that would cost redundancy or cannot succeed, or to delete a volume that may be of another cluster. Everything else goes on, unless it waits for the pod of such a volume.',
        'The message says what makes it possible: see [scaling](../operations/scaling.md#scale-down-is-rejected-or-stuck), [growth](../operations/scaling.md#expand-volumes) and [volumes of another cluster](../operations/backup.md#volumes-from-another-cluster). Or set the old value again.',
      ),
      OtherCluster: on(
        'The pods are members of different clusters, as after a rebuild beside volumes of the old cluster. The status describes the one in which most pods reach a leader.',
        'Decide which cluster is to go on: [volumes of another cluster](../operations/backup.md#volumes-from-another-cluster).',
      ),
      NodesFenced: on(
        'Nodes are stopped because `spec.fencedNodes` names them.',
        'Take them out of the list when you have finished examining them: [fencing](../operations/node-failure.md#fence-a-node).',
      ),
      PodRefused: on(
        'Kubernetes does not create a pod or its volume claim; the message has the words of the quota, the LimitRange, Pod Security or the webhook that refuses it.',
        'Change what the message names. The operator has the pod tried again every half minute.',
      ),
      PodNotReady: on(
        'A pod does not start or run, or waits for more than a minute; the message has the words of the scheduler, the kubelet, the provisioner of its volume or the node.',
        '`kubectl describe pod`, `kubectl logs --previous`; then [troubleshooting](../operations/troubleshooting.md#a-node-does-not-start), or [a bad image](../operations/upgrade.md#roll-back).',
      ),
      NodeNotAlive: on(
        'The other nodes get no heartbeat from a node: it is suspect, down or out.',
        'Wait if the node is restarting. Otherwise: [lost pods, volumes and machines](../operations/node-failure.md).',
      ),
    },
  },
  Scaling: {
    meaning: 'The number of nodes is being changed.',
    reasons: {
      Scaling: progressTexts.Scaling,
      NumberOfNodesAsWanted: off('The number of nodes is as the spec asks, or the change was refused.', ''),
      Paused: paused,
    },
  },
  Upgrading: {
    meaning: 'Pods are being replaced by pods of the newest template.',
    reasons: {
      Upgrading: progressTexts.Upgrading,
      PodsAsWanted: off('Every pod is of the newest template.', ''),
      Paused: paused,
    },
  },
  StorageResizing: {
    meaning: 'Volumes are being enlarged.',
    reasons: {
      Resizing: progressTexts.Resizing,
      VolumesAsWanted: off('No volume is growing. `Degraded` names those that cannot grow.', ''),
      Paused: paused,
    },
  },
  UploadsHealthy: {
    meaning: 'Data that is due for upload reaches the object store.',
    reasons: {
      Uploading: on('Uploads succeed, and fewer than four generations of each shard wait for theirs.', ''),
      Failing: off(
        'A node could not write to the object store or read from it, in all its attempts; the message has the words of the object store. Reads and writes go on until too much data waits (`Behind`).',
        'The message tells the cause: the address, an unknown host name, credentials, rights or a full bucket. See also [the object store is away](../operations/tiered-storage.md#object-store-outages).',
      ),
      NoObjectStore: unknown(
        'The spec names no object store.',
        'Nothing, if that is intended. An object store can be [added](../operations/object-store.md) later; without one, all links are lost if all volumes are.',
      ),
      WrongSchedule: off(
        '`spec.chunks.uploadSchedule` or its time zone is invalid. Nodes still upload by size and age.',
        'Correct it, as the message says.',
      ),
      NoAnswer: unknown('No node reports on its uploads.', 'See `Ready`.'),
      Behind: off(
        'Four or more generations of a shard wait for the object store. At 16, and beyond `spec.chunks.maxHotSize`, writes are refused.',
        '[The object store is away](../operations/tiered-storage.md#object-store-outages), or too slow.',
      ),
      Late: off(
        'An upload that was requested more than an hour ago is not complete.',
        '`kubectl shortlink status` names the shards; then do as for `Behind`.',
      ),
    },
  },
  RingBalanced: {
    meaning: 'Every chunk has its copies on the nodes that the ring assigns.',
    reasons: {
      Balanced: on('Every chunk is where it should be.', ''),
      NoAnswer: unknown('No node reports the state of the ring.', 'See `Ready`.'),
      UnderReplicated: off(
        'Chunks have fewer copies on nodes than `spec.chunks.redundancy`. The object store still has them.',
        'The cluster restores them by itself if enough nodes have free space: [a holder is missing](../operations/tiered-storage.md#under-replicated-chunks). With fewer nodes than `spec.chunks.redundancy`, add nodes or lower it.',
      ),
      Moving: off('Chunks are being copied to other nodes, after nodes joined or left.', ''),
    },
  },
  CertificatesValid: {
    meaning:
      'Nodes have valid certificates for each other; the message says until when, and who renews them. It also names pods that the operator still asks in plain text.',
    reasons: {
      Issued: on('Valid, and renewed by the operator or by cert-manager.', ''),
      Given: on(
        'Valid; in mode `Secret` you renew it yourself.',
        'Renew the Secret before the time that the message names.',
      ),
      RotatingAuthority: on(
        'Nodes trust the old CA and the new one, until all of them use certificates of the new one.',
        '',
      ),
      ExpiresSoon: on(
        'Less than half of `spec.tls.renewBefore` is left, and the certificate has not been renewed.',
        'Mode `Secret`: renew it. Otherwise find out what keeps it from being renewed: does the operator run, is `spec.paused` set, what does cert-manager report? See [security](../operations/security.md#certificates-on-kubernetes).',
      ),
      Disabled: off(
        '`spec.tls.mode` is `Disabled`: traffic between nodes is not encrypted.',
        'Nothing, if that is intended.',
      ),
      Expired: off(
        'The certificate has expired: nodes cannot open new connections to each other.',
        'As for `ExpiresSoon`, at once.',
      ),
      NotYetValid: off(
        "By the operator's clock, the certificate or the CA is not valid yet. Unless that clock is behind, nodes cannot open new connections to each other with it.",
        'Set the clocks right. If the reason stays, delete the Secret that the message names; in mode `Secret`, renew it. See [security](../operations/security.md#certificates-that-are-not-yet-valid).',
      ),
      SecretMissing: off(
        'The Secret with the certificate does not exist yet. A new cluster waits for it.',
        'Mode `Secret`: create it. Mode `CertManager`: look at the Certificate. Otherwise wait.',
      ),
      SecretDamaged: off(
        'Key and certificate do not belong together, or no CA of `ca.crt` has signed it.',
        'Mode `Managed`: the operator repairs it. Otherwise repair it yourself.',
      ),
      SecretNotOurs: off(
        'A Secret of that name does not belong to this cluster, so the operator leaves it alone.',
        'Delete it, choose another name for the cluster, or use mode `Secret`.',
      ),
      NamesMissing: off(
        'The certificate does not contain the names of the pods, so nodes reject it.',
        'Issue it for `*.NAME-nodes.NAMESPACE.svc`.',
      ),
      CertManagerMissing: off(
        'The API server does not know `cert-manager.io/v1`, or the operator may not use it.',
        'Install cert-manager, or choose another mode.',
      ),
    },
  },
  ZonesKnown: {
    meaning: 'Each pod knows the zone of its machine, so that replicas and copies are spread over zones.',
    reasons: {
      Known: on('Each pod knows its zone.', ''),
      NodesNotReadable: off(
        'The operator may not read the Nodes of Kubernetes (`watchMachines: false`), or does not find this one.',
        'Nothing, if zones do not matter to you. Otherwise grant the right: [its rights](../operations/kubernetes.md#rbac).',
      ),
      NoLabel: off(
        'The machine has no label `spec.scheduling.zoneLabel`. Pods are still spread over machines.',
        'Add the label, if there are zones.',
      ),
    },
  },
  PodsSpread: {
    meaning: 'Each pod has a machine of its own, so that the loss of one machine costs one node.',
    reasons: {
      Apart: on('No two pods run on one machine.', ''),
      MachineShared: off(
        'Several pods run on one machine and are lost together with it; the message names them.',
        'Add a machine if there are too few. Then [move a pod](../operations/node-failure.md#two-pods-share-a-machine).',
      ),
    },
  },
  Monitored: {
    meaning:
      'A PodMonitor tells Prometheus which pods to scrape. The condition exists only when `spec.monitoring.podMonitor` is enabled.',
    reasons: {
      PodMonitor: on('There is a PodMonitor.', ''),
      NoPodMonitors: off(
        'Kubernetes does not know the kind PodMonitor, or the operator has no right to list it.',
        'Install the Prometheus operator, or scrape the pods otherwise: [monitoring](../operations/monitoring.md).',
      ),
    },
  },
  SizeAdvised: {
    meaning: 'The number of nodes is a good one.',
    reasons: {
      Odd: on('An odd number, and at least three.', ''),
      TooFew: off('The loss of one node stops writes.', 'Use at least three nodes for anything that matters.'),
      Even: off(
        'An even number of nodes tolerates no more failures than the odd number below it.',
        'Add one node, or remove one.',
      ),
    },
  },
  Paused: {
    meaning: 'The operator only reports, and changes nothing.',
    reasons: {
      SpecPaused: on(
        '`spec.paused` is true.',
        'Set it to false when you are done: [pause](../operations/upgrade.md#pause-reconciliation).',
      ),
      NotPaused: off('The operator acts.', ''),
    },
  },
  Suspended: {
    meaning: 'There are no pods, and the volumes are kept.',
    reasons: {
      SpecSuspend: on(
        '`spec.suspend` is true.',
        '[Suspend](../operations/upgrade.md#suspend-a-cluster) says how it ends.',
      ),
      NotSuspended: off('The pods run.', ''),
    },
  },
} as const satisfies Readonly<Record<string, ConditionText>>;

export type ConditionType = keyof typeof conditionTable;

/** The reasons that a condition of this type can have. */
export type ReasonOf<T extends ConditionType> = T extends ConditionType
  ? keyof (typeof conditionTable)[T]['reasons'] & string
  : never;

function on(meaning: string, todo: string) {
  return { status: 'True', meaning, todo } as const;
}

function off(meaning: string, todo: string) {
  return { status: 'False', meaning, todo } as const;
}

function unknown(meaning: string, todo: string) {
  return { status: 'Unknown', meaning, todo } as const;
}

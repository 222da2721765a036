// SPDX-License-Identifier: Apache-2.0
import type { Random } from '@shortlink/common/random.ts';
import { replicasOf } from '../crd/replicas.ts';
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../crd/shortlink-cluster.gen.ts';
import { clusterInputOf } from '../desired/cluster-input-of.ts';
import type { ClusterInput } from '../desired/cluster-input.ts';
import { claimMetadata } from '../desired/declared-metadata.ts';
import { declaredAnnotation } from '../desired/names.ts';
import { rebuildArguments } from '../desired/pod-template.ts';
import { evictionPolicy } from '../plan/eviction-policy.ts';
import { makePlan } from '../plan/make-plan.ts';
import type { CertificatesState, Observed } from '../plan/observed.ts';
import type { Plan } from '../plan/step.ts';
import { keptClass } from '../plan/target-class.ts';
import type { UploadReport } from '../ports/cluster-api.ts';
import type { Applier } from '../runtime/writes/applier.ts';
import { certificateRejection, nextApiUrl } from './certificates/certificate-names.ts';
import type { SecretsRead } from './certificates/read-secrets.ts';
import { desiredState } from './desired-state.ts';
import type { DesiredState } from './desired-state.ts';
import { intentOf } from './intent-of.ts';
import type { CachedObjects, Caches } from './kube/caches.ts';
import { metadataPatches } from './metadata-patches.ts';
import type { PendingPatch } from './metadata-patches.ts';
import { decideStore, detachedInput, storeRejection, uncheckedStore, withoutStore } from './object-store-use.ts';
import { findDetachment } from './observe/detachment.ts';
import { observe } from './observe/observe.ts';
import { findQuorumLoss, newestMap } from './observe/quorum-loss.ts';
import type { ClusterView } from './observe/view-cluster.ts';
import type { Warnings } from './observe/warnings.ts';
import { nextBackupMs } from './schedules/backup-schedule.ts';
import { unsupportedRelease } from './unsupported-release.ts';
import { dueUpload } from './uploads/uploads.ts';
import type { DueUpload } from './uploads/uploads.ts';
import { workingTemplate } from './working-template.ts';

export interface AssessmentInput {
  readonly caches: Caches;
  /** The cached objects, read before the nodes were queried. */
  readonly cached: CachedObjects;
  /** Secrets and Certificates, which are read individually. */
  readonly secrets: SecretsRead;
  /** Undefined if traffic between nodes is not encrypted, or the Secrets cannot be read for lack of permission. */
  readonly certificates: CertificatesState | undefined;
  /** Determines which objects differ from their desired state. */
  readonly applier: Pick<Applier, 'reasonToApply'>;
  readonly random: Random;
  readonly view: ClusterView;
  /** Needed only while the spec replaces or removes the object store. */
  readonly uploads?: readonly UploadReport[] | undefined;
  /** Warnings from Kubernetes events. */
  readonly warnings: Warnings;
  /**
   * The image for clusters whose spec names no image. Each cluster keeps the default image with which it was created.
   */
  readonly defaultImage: string;
  readonly nowMs: number;
  /** When the pods that were cut off in the previous assessment were first seen so, by UID. */
  readonly cutOffSinceMs?: ReadonlyMap<string, number> | undefined;
}

/** A cluster's observed state, its desired state, and the plan to get from one to the other. */
export interface Assessment {
  readonly image: string;
  readonly wanted: DesiredState;
  readonly patches: ReadonlyMap<string, PendingPatch>;
  readonly observed: Observed;
  /** The upload that the plan requests, if one is due. */
  readonly due: DueUpload | undefined;
  readonly plan: Plan;
  /** The status fields on which later assessments depend. */
  readonly records: Pick<ShortLinkClusterStatus, 'objectStore' | 'workingTemplate' | 'apiURL'>;
}

/**
 * Compares a cluster with its spec and plans the next steps, without making any request. The operator executes the
 * result, and the CLI prints it.
 */
export function assess(cluster: ShortLinkCluster, input: AssessmentInput): Assessment {
  const { metadata, spec, status } = cluster;
  const { cached, certificates, view, warnings, defaultImage, nowMs } = input;
  const image = spec.image ?? status?.defaultImage ?? defaultImage;
  const formed = view.state !== undefined || status?.clusterID !== undefined;
  const found = observe({
    cluster: { name: metadata.name, uid: metadata.uid ?? '', joins: spec.region?.join !== undefined },
    cached,
    certificates,
    view,
    warnings,
    zoneLabel: spec.scheduling.zoneLabel,
    cutOffSinceMs: input.cutOffSinceMs,
    nowMs,
  });
  const evictions = formed ? evictionPolicy(found, { name: metadata.name, replicas: replicasOf(cluster) }) : undefined;
  const evidence = { ...found, statefulSet: cached.statefulSet, responses: view.responses, uploads: input.uploads };
  const { detachedUrl } = decideStore(cluster, evidence);
  const detaches = detachedUrl !== undefined;
  const effective = detaches ? withoutStore(cluster) : cluster;
  const specInput = withDefaultClass(clusterInputOf(effective, image), keptClass(found));
  const clusterInput = detaches ? detachedInput(specInput, detachedUrl, formed) : specInput;
  const { record, isRolledOut = false, ...rollout } = workingTemplate(cluster, clusterInput, found);
  const unsupported = unsupportedRelease(cluster, clusterInput.pod, evidence);
  const health = { formed, evictions, ...rollout };
  const wanted = desiredState({ ...input, cluster, input: clusterInput, health, unsupported });
  const objectStore = decideStore(cluster, { ...evidence, isRolledOut }).status;
  const quorumLoss = findQuorumLoss(cluster, view, found.claims);
  const detachment = findDetachment(
    cluster,
    view,
    newestMap(view.responses, view.state?.clusterId ?? status?.clusterID),
  );
  const patches = metadataPatches(cluster, wanted, found, input);
  const observed = {
    ...found,
    quorumLoss,
    detachment,
    outdatedObjects: wanted.outdated,
    outdatedMetadata: [...patches.keys()],
    strayObjects: wanted.stray,
  };
  const { initialNodeCount, templateHash } = wanted;
  const wrongStore = storeRejection(cluster, objectStore, found.claims);
  const wrongRelease = unsupported?.keepsTemplate === true ? unsupported.rejection : undefined;
  // A detached store that has proved to be used returns only once the change is reverted.
  const lacksStore = wrongStore !== undefined && found.pods.some(({ objectStoreUrl }) => objectStoreUrl === undefined);
  const due = lacksStore ? undefined : dueUpload(effective, nowMs);
  const apiURL = nextApiUrl(cluster, wanted, certificates);
  const wrongCertificate = certificateRejection(cluster, input.secrets.tls, certificates, apiURL);
  const settled = {
    initialNodeCount,
    templateHash,
    usesPreviousTemplate: rollout.usesPrevious,
    detachesStore: detaches,
    uncheckedStore: uncheckedStore(effective, objectStore),
    templateRejection: [detaches ? undefined : wrongStore, wrongRelease, wrongCertificate].find(Boolean),
    releaseRejection: unsupported?.rejection,
    rebuildArguments: rebuildArguments(wanted.input),
    keptClass: keptClass(found),
    claimDeclaration: claimMetadata(wanted.input).annotations?.[declaredAnnotation],
    uploadReason: due?.because,
    backupDueMs: nextBackupMs(cluster, nowMs, false),
    tls: input.secrets.tls,
  };
  const records = { objectStore, apiURL, ...(record !== undefined && { workingTemplate: record }) };
  return { image, wanted, patches, observed, due, records, plan: makePlan(observed, intentOf(cluster, settled)) };
}

function withDefaultClass(input: ClusterInput, name: string | undefined): ClusterInput {
  return { ...input, storage: { ...input.storage, storageClassName: input.storage.storageClassName ?? name } };
}

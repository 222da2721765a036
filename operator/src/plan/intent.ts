// SPDX-License-Identifier: Apache-2.0
import type { CacheDefinition, RegionPolicy } from '../ports/cluster-api.ts';

/** The desired certificates for traffic between nodes. */
export interface TlsIntent {
  /** The issuer: the operator, cert-manager or the user. */
  readonly mode: 'Managed' | 'CertManager' | 'Secret';
  readonly authoritySecret: string;
  readonly nodesSecret: string;
  /** The DNS names that the certificate must cover. */
  readonly dnsNames: readonly string[];
  /** The entry in `dnsNames` that `spec.region.peerHost` adds. */
  readonly peerName?: string | undefined;
  /** The API Service's entry in `dnsNames`, if the applications of ShortLinkAPIKeys connect to it. */
  readonly apiName?: string | undefined;
  readonly durationMs: number;
  readonly renewBeforeMs: number;
}

/**
 * The planner's view of the spec. It contains the settings that take several ordered steps to apply, such as the number
 * and version of the pods.
 */
export interface Intent {
  /** The name of the cluster and of its StatefulSet. */
  readonly name: string;
  readonly replicas: number;
  /** The number of initial nodes needed to form the cluster; undefined once it has formed. */
  readonly initialNodeCount?: number | undefined;
  readonly hasObjectStore?: boolean | undefined;
  /** Whether the template omits the object store until the previous one has proved to be unused. */
  readonly detachesStore?: boolean | undefined;
  /** The URL of the template's object store, until it has passed the check of a node. */
  readonly uncheckedStore?: string | undefined;
  readonly templateHash: string;
  /** Whether the StatefulSet has the last working template instead of the desired one. */
  readonly usesPreviousTemplate?: boolean | undefined;
  /** Why the pods must not get the desired template and configuration file, if there is a reason. */
  readonly templateRejection?: string | undefined;
  /** Set while pods run a release that this operator does not support. It names the ways to upgrade. */
  readonly releaseRejection?: string | undefined;
  /** The arguments with which pods restore their volume; undefined if the cluster starts empty. */
  readonly rebuildArguments?: readonly string[] | undefined;
  readonly volumeBytes: number;
  /** The class to which existing volumes must move; undefined if the spec names none. */
  readonly storageClass?: string | undefined;
  /** The class of new volumes if the spec names none; undefined for the default class. */
  readonly keptClass?: string | undefined;
  /** The record of the labels and annotations that are declared for claims, if any. */
  readonly claimDeclaration?: string | undefined;
  /** Whether volumes are deleted together with the cluster. */
  readonly deletesVolumes: boolean;
  /** The pods whose nodes must leave the cluster. The pods themselves are kept. */
  readonly drainedPods: readonly string[];
  /** The target feature level; undefined if the operator chooses it. */
  readonly level: number | undefined;
  /** Undefined if the operator does not manage caches. */
  readonly caches?: readonly CacheDefinition[] | undefined;
  /** Undefined if the operator does not manage the placement across regions. */
  readonly regions?: RegionPolicy | undefined;
  /**
   * Whether these pods join a cluster that was formed in another region. That region's operator manages the
   * cluster-wide settings.
   */
  readonly joins?: boolean | undefined;
  /** Whether all nodes of the region are to be removed from the cluster. */
  readonly leaves?: boolean | undefined;
  /** Whether pods stay ready without a quorum, so that the Services must select those that have one. */
  readonly servesWithoutQuorum?: boolean | undefined;
  /** The names in `spec.domains`. */
  readonly domains?: readonly string[] | undefined;
  /** When `spec.backup.schedule` is next due; undefined without a schedule. */
  readonly backupDueMs?: number | undefined;
  readonly isPaused: boolean;
  readonly isSuspended: boolean;
  /**
   * The reason why an upload of all shards is due: either an annotation or the schedule. Undefined if no upload is due.
   */
  readonly uploadReason: string | undefined;
  /** Pods whose node process must stay stopped. */
  readonly fencedPods: readonly string[];
  /** Undefined if traffic between nodes is not encrypted. */
  readonly tls: TlsIntent | undefined;
}

// SPDX-License-Identifier: Apache-2.0
import type { CacheDefinition, RegionPolicy } from '../ports/cluster-api.ts';

/** How certificates for the traffic between nodes are made. */
export interface TlsIntent {
  /** Who makes them: the operator, cert-manager or the user. */
  readonly mode: 'Managed' | 'CertManager' | 'Secret';
  readonly authoritySecret: string;
  readonly nodesSecret: string;
  /** Names that the certificate must contain. */
  readonly dnsNames: readonly string[];
  /** The name among them that `spec.region.peerHost` adds. */
  readonly peerName?: string | undefined;
  readonly durationMs: number;
  readonly renewBeforeMs: number;
}

/** A field of the spec that older nodes ignore. */
export interface NewerField {
  readonly field: string;
  /** The first release whose nodes know it: `0.2`. */
  readonly release: string;
}

/**
 * The part of the spec that takes the planner several ordered steps to carry out, such as the number and the version of
 * pods.
 */
export interface Intent {
  /** Name of the cluster, and of its StatefulSet. */
  readonly name: string;
  readonly replicas: number;
  /** Number of pods that have to found the cluster together; undefined once it has formed. */
  readonly founders?: number | undefined;
  readonly templateHash: string;
  /** Whether new pods get the ports that release 0.1 lacks. */
  readonly hasAllPorts?: boolean | undefined;
  readonly volumeBytes: number;
  /** Undefined when volumes have the default class. */
  readonly storageClass?: string | undefined;
  /** Whether volumes are deleted together with the cluster. */
  readonly deletesVolumes: boolean;
  /** Names of pods whose nodes are to leave the cluster while the pods stay. */
  readonly drainedPods: readonly string[];
  /** Fields that the spec sets and release 0.1 lacks. */
  readonly newerFields: readonly NewerField[];
  /** The feature level up to which the cluster is raised; undefined when the operator chooses it. */
  readonly level: number | undefined;
  /** Undefined if the operator does not manage caches. */
  readonly caches?: readonly CacheDefinition[] | undefined;
  /** Undefined if the operator does not manage the placement across regions. */
  readonly regions?: RegionPolicy | undefined;
  /** Whether these pods join the cluster of another region, whose operator manages the cluster-wide settings. */
  readonly joins?: boolean | undefined;
  /** Whether all nodes of the region are to be removed from the cluster. */
  readonly leaves?: boolean | undefined;
  readonly isPaused: boolean;
  readonly isSuspended: boolean;
  /** Why all shards are to be uploaded now: an annotation asks for it, or the schedule. Undefined when they are not. */
  readonly uploadReason: string | undefined;
  /** Names of pods whose node process is to stay stopped. */
  readonly fencedPods: readonly string[];
  /** Undefined when the traffic between nodes is not encrypted. */
  readonly tls: TlsIntent | undefined;
}

// SPDX-License-Identifier: Apache-2.0
import type { ReleasedVersion } from '../../../compat/tools/releases.ts';

/** The steady load for which a cluster is sized: 72 billion links in ten years, and their visits. */
export const everydayRates = { createsPerSecond: 228, redirectsPerSecond: 3508 } as const;

/** These caches hold as small a share of 100,000 links as the default ones do of many millions. */
export const smallCaches: readonly string[] = ['redirect.cacheBytes=100KiB', 'chunks.blockCacheBytes=1MiB'];

export interface BenchPlan {
  /** All systems write under this directory, so that they use the same file system. */
  readonly directory: string;
  readonly basePort: number;
  /** The numbers of clients in the write workloads. */
  readonly clients: readonly number[];
  readonly connections: number;
  /** The number of redirect threads per node. */
  readonly threads: number;
  readonly codes: number;
  /** Warm-up time before each round. */
  readonly warmUpMs: number;
  /** Initial warm-up time for each system, so that its code is compiled before it is measured. */
  readonly firstWarmUpMs: number;
  readonly measureMs: number;
  readonly rounds: number;
  /** The number of sequential writes that warm up each system before it is measured with a single client. */
  readonly warmUpWrites: number;
  /** The version that `--release` names. */
  readonly release: ReleasedVersion | undefined;
  /** Returns whether `--rows` selects a row of the report. */
  readonly isSelected: (row: string) => boolean;
  /** Names the current step in the progress output on stderr. */
  readonly progress: (text: string) => void;
  /** Prints a note to stderr. */
  readonly note: (text: string) => void;
}

/** The port offsets of the reference systems, relative to the base port. Nodes use the offsets below 600. */
export const peerPorts = { etcd: 600, nginx: 640, bare: 641, bareReplicas: 642 } as const;
/** Port offset of a second cluster relative to the first. */
export const secondPorts = 50;

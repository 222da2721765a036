// SPDX-License-Identifier: Apache-2.0
import type { ClusterId, NodeId } from '@shortlink/common/ids.ts';
import type { ClusterPolicy, NodeDescription } from '../../cluster/cluster-map.ts';
/** What the user asks a restore for. */
export interface SourceOptions {
  /** The old cluster's ID. It may be undefined if the object store contains only one cluster. */
  readonly cluster: ClusterId | undefined;
  /** Restores the state at this time instead of the latest state. */
  readonly atMs?: number | undefined;
  /** Restores this named backup. `context.from` must then be the backup store. */
  readonly backup?: string | undefined;
  /** True if the user has not chosen a store, so that a backup may take the place of a lost or damaged state. */
  readonly choosesStore?: boolean | undefined;
  /** Leaves the old cluster untouched instead of superseding it. */
  readonly copy?: boolean | undefined;
  /** Supersedes the old cluster even if it is running. */
  readonly takeOver?: boolean | undefined;
  /** Restores the cluster even if it was restored before. */
  readonly again: boolean;
  /** If set, `again` replaces no cluster with uploads other than these. */
  readonly discard?: readonly ClusterId[] | undefined;
  /**
   * Allows repeating a restore for the same nodes, if those nodes have uploaded nothing. Set this option only if the
   * nodes' volumes are lost, because two clusters must not adopt the same chunks.
   */
  readonly resumes: boolean;
  /** Skips missing or damaged chunks, checkpoints and shard manifests instead of failing. */
  readonly skipDamaged: boolean;
  /** Restores the state as it was, including the access that was withdrawn later. */
  readonly exact?: boolean | undefined;
  /** How long the new cluster keeps deleted links. Without it, later links are not put in the trash. */
  readonly historyMs?: number | undefined;
  /** Settings that override those of the old cluster. */
  readonly policy?: Partial<ClusterPolicy>;
  /** The flag that sets the new `backup.url`, if the user has not given it. It is required if the old cluster made backups. */
  readonly missingBackupFlag?: string | undefined;
  /** True if the restore replaces a volume that still exists, and must stay usable if the restore fails. */
  readonly replaces?: boolean | undefined;
  /** The node to which that volume belongs, if that is known. Its cluster is superseded too. */
  readonly replacedNode?: NodeId | undefined;
  /** Verifies every chunk, even if a restore would do that only while copying it. */
  readonly isDryRun?: boolean | undefined;
  readonly nodes: readonly Omit<NodeDescription, 'id'>[];
  /** False if the new nodes have no object store, which is valid only for a salvaged cluster that had none. */
  readonly hasObjectStore?: boolean | undefined;
}

// SPDX-License-Identifier: Apache-2.0
// Keeps the replicated store readable without knowing links. Link code lives in `core/links` and `engine/links`, and may
// import the store freely. The rest of `core` and `engine` may import link code only in the files that are listed here.
import { importsOf } from './imports.ts';

/** The files in node/src that connect the store to links, each with what it needs from them. */
export const linkImporters: Readonly<Record<string, string>> = {
  // The state machine.
  'core/statemachine/commands/table.ts': 'registers the commands',
  'core/statemachine/reads/table.ts': 'registers the reads',
  'core/statemachine/reads/base/reads.ts': 'declares and encodes the results of reads',
  'core/statemachine/results/command-result.ts': 'declares the results of all commands',
  'core/statemachine/results/result-codec.ts': 'encodes the results of all commands',
  'core/statemachine/prepare.ts': 'generates codes on the leader',
  'core/statemachine/routing.ts': 'reports generated codes as written keys',
  'core/statemachine/apply.ts': 'records the audit events of links',
  'core/statemachine/commands/atomic-change.ts': 'a transaction can change a link',
  'core/statemachine/commands/records/record-rows.ts': 'indexes link histories for the trash',
  'core/statemachine/reads/changed-points.ts': 'a watch can filter by the creator of a link',
  'core/statemachine/reads/event-reads.ts': 'completes the event of a create from its link',
  // The engine's loop and its client.
  'engine/machines/shard-machine.ts': 'finds the cached redirects that an entry invalidates',
  'engine/machines/shard-housekeeping.ts': 'collects expired links',
  'engine/client/shards-client.ts': 'resolves redirects through the link cache',
  // Chunks.
  'core/chunk/blocks/block-encoder.ts': 'encodes links and their indexes in columns',
  'core/chunk/blocks/decode-block.ts': 'decodes those columns',
  'core/chunk/chunk-writer.ts': 'writes the tables that the columns share',
  'core/chunk/tail/chunk-tail.ts': 'reads those tables',
  'core/chunk/rows/describe-state-row.ts': 'tells merges which links are deleted or expired',
  'engine/cold/read/sieved-page.ts': 'applies the sieve of a scan',
  'engine/cold/merge/erasure-schedule.ts': 'merges the chunks that contain a purged link',
  // Splits and merges of shards.
  'core/cluster/regions.ts': 'checks that a shard has room for generated codes',
  'engine/cluster/region-requests.ts': 'cuts a shard in the middle of its generated codes',
  'engine/cluster/shard-inspector.ts': 'cuts a shard in the middle of its generated codes',
  'core/statemachine/commands/resharding/inherit-row.ts': 'indexes the links that a shard inherits',
  'core/chunk/rows/divided-rows.ts': 'divides click segments between shards',
  'engine/resharding/filler.ts': 'copies click segments and link histories',
  // Checkpoints.
  'engine/recovery/backup/touched-rows.ts': 'includes the origin that a change of a link writes',
  'engine/recovery/backup/changed-rows.ts': 'omits an origin that the change did not write',
  // Restores.
  'engine/recovery/restore/read-inventory.ts': 'finds an unfinished bulk load',
  'engine/recovery/restore/hot-rows.ts': 'rebuilds the indexes of links',
  'engine/recovery/restore/count-links.ts': 'counts the recovered links',
  'engine/recovery/restore/withdrawn-access.ts': 'dates the first missing write by its link',
  'engine/recovery/restore/withdrawn-links.ts': 'keeps blocks, passwords and purges in force',
  'engine/recovery/restore/link-protections.ts': 'keeps the protections of links, and applies bans',
  'engine/recovery/restore/erased-records.ts': 'erases the records of purged links',
  'engine/recovery/restore/missing-ids.ts': 'completes the records of external IDs',
};

const linkCode = /^node\/src\/(?:core|engine)\/links\//;
const storeCode = /^node\/src\/(?:core|engine)\/(?!links\/)/;

/** Returns whether the file belongs to the store and imports link code. Type imports count too. */
export function crossesLinkBoundary(file: string, text: string): boolean {
  return storeCode.test(file) && importsOf(file, text).some(({ target }) => linkCode.test(target));
}

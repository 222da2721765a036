// SPDX-License-Identifier: Apache-2.0
// The help, arguments, output and polling shared by the `shard` commands of the CLI and the kubectl plugin.
import type { Resharding, ShardListing, ShardSummary, SplitRequest } from '../admin/shard-listing.ts';
import { fromHex, utf8 } from '../bytes.ts';
import type { OptionTable, RawValues } from '../config/options.ts';
import { dayMs } from '../durations.ts';
import { sizeText } from '../text/size-text.ts';
import { CliError } from './exit-codes.ts';
import { clearProgress } from './io.ts';
import type { Io } from './io.ts';
import { renderTable } from './table.ts';
import { visibleText } from './visible-text.ts';

const effects =
  'Clients are served throughout. At the end, watches of the affected keys reset. ' +
  'The operation continues if the command is interrupted or times out.';

export const shardHelp = {
  list: {
    summary: 'List shards with their ranges, sizes, load and hot keys',
    details: [
      'Rates are averages over balancing.windowMs. A hot key receives at least 5 % of its shard’s writes, and the ' +
        'median key divides the writes evenly. The progress of a running split or merge follows the table.',
    ],
  },
  split: {
    summary: 'Split a shard in two',
    details: [
      'Copies the shard into two new ones, by default choosing the split point so that both get the same amount of data. ' +
        'A shard with too few keys to sample is split in the middle of its range.',
      effects,
    ],
  },
  merge: { summary: 'Merge two adjacent shards', details: ['Copies both shards into a new one.', effects] },
  cancel: {
    summary: 'Cancel the running split or merge',
    details: ['The existing shards continue to serve, and the partial copies are deleted.'],
  },
} as const;

export const waitFlags = {
  wait: { kind: 'bool', default: false, help: 'Wait until the new shards are serving, and show the progress.' },
} as const satisfies OptionTable;

export const waitTimeout = {
  kind: 'durationMs',
  default: dayMs,
  min: 1,
  max: 7 * dayMs,
  help: 'Timeout for the whole command, including --wait.',
} as const;

export const splitFlags = {
  at: { kind: 'string', unit: 'KEY', help: 'First link code or key of the upper shard.' },
  'at-hex': {
    kind: 'string',
    unit: 'HEX',
    check: (text) => (/^(0x)?([0-9a-f]{2})+$/i.test(text) ? undefined : 'not a sequence of hexadecimal bytes'),
    help: 'Like --at, for a key that is not text.',
  },
  streams: { kind: 'bool', default: false, help: 'Separate streams from links and keys. Applies to the first shard.' },
  force: {
    kind: 'bool',
    default: false,
    help: 'Split even between keys that batches may use together. Such batches are rejected afterwards.',
  },
  ...waitFlags,
} as const satisfies OptionTable;

/** The first routing key that sorts after those of streams, which begin with the byte 0x01. */
const afterStreams = Uint8Array.of(2);

export function shardIdOf(text: string): number {
  if (/^\d{1,9}$/.test(text) && Number(text) > 0) return Number(text);
  throw new CliError('usage', `"${visibleText(text)}" is not the ID of a data shard; see shard list`);
}

export function splitRequestOf(shard: string, flags: RawValues<typeof splitFlags>): SplitRequest {
  const keys = [
    flags.at === undefined ? undefined : utf8(flags.at),
    flags['at-hex'] === undefined ? undefined : fromHex(flags['at-hex'].toLowerCase().replace('0x', '')),
    flags.streams ? afterStreams : undefined,
  ].filter((key) => key !== undefined);
  if (keys.length > 1) throw new CliError('usage', 'specify only one of --at, --at-hex and --streams');
  return { shard: shardIdOf(shard), at: keys[0], force: flags.force };
}

export function listingText({ shards, resharding }: ShardListing): string {
  const head = ['shard', 'range', 'leader', 'size', 'writes/s', 'bytes/s', 'median key', 'hot keys'];
  const table = renderTable(head, shards.map(rowOf));
  return resharding === undefined ? table : `${table}\n\n${progressText(resharding)}`;
}

function rowOf({ id, range, leader = 'unknown', usage }: ShardSummary): readonly string[] {
  const figures = usage && [
    sizeText(usage.hotBytes + usage.chunkBytes),
    String(usage.writesPerSecond),
    sizeText(usage.bytesPerSecond),
    usage.medianKey ?? '',
    usage.hotKeys.map(({ key, percent }) => `${key} (${percent} %)`).join(', '),
  ];
  return [String(id), range, leader, ...(figures ?? [])].map(visibleText);
}

const phases: Readonly<Record<string, string>> = { catchingUp: 'catching up' };

function progressText(resharding: Resharding): string {
  const { description, isAutomatic, phase, percent = 0, remainingSeconds, waitingFor } = resharding;
  const progress = phase === undefined ? 'progress unknown' : `${phases[phase] ?? phase}, ${percent} %`;
  const remaining = remainingSeconds === undefined ? '' : `, ${remainingText(remainingSeconds)}`;
  const waiting = waitingFor === undefined ? '' : `, waiting for ${visibleText(waitingFor)}`;
  return `${isAutomatic ? 'automatic ' : ''}${description}: ${progress}${remaining}${waiting}`;
}

/** Returns, for example, "about 1 h 5 min left". */
function remainingText(seconds: number): string {
  const minutes = Math.round(seconds / 60);
  if (seconds < 60) return 'less than a minute left';
  return minutes < 60 ? `about ${minutes} min left` : `about ${Math.floor(minutes / 60)} h ${minutes % 60} min left`;
}

export const startedText = 'started; run shard list to see the progress';

export interface Polling {
  readonly list: () => Promise<ShardListing>;
  /** Waits until the next poll. Rejects if the command has timed out. */
  readonly pause: () => Promise<void>;
  readonly io: Io;
}

/**
 * Waits until a split or merge has completed and its shards are serving, and returns the listing that shows them.
 * @throws CliError if it was abandoned
 */
export async function waitForResharding(id: number, { list, pause, io }: Polling): Promise<ShardListing> {
  try {
    for (;;) {
      const listing = await list().catch((error: unknown) => {
        // Nodes may restart during a long copy.
        if (error instanceof CliError && error.exit === 'unavailable') return undefined;
        throw error;
      });
      const end = listing?.events.find(({ reshardingId, kind }) => reshardingId === id && kind !== 'started');
      if (end?.kind === 'abandoned') throw new CliError('failed', `abandoned the ${visibleText(end.message)}`);
      if (listing !== undefined && end !== undefined && areServing(id, listing)) return listing;
      if (listing?.resharding !== undefined) io.rewrite?.(progressText(listing.resharding));
      await pause();
    }
  } finally {
    clearProgress(io);
  }
}

/**
 * The ID of the first new shard equals the resharding's `id`. That shard may already have been split or merged again, so
 * shards with higher IDs also count. A node lists a new shard before it can reach that shard's leader.
 */
function areServing(id: number, { shards }: ShardListing): boolean {
  const created = shards.filter((shard) => shard.id >= id);
  return created.length > 0 && created.every(({ leader, usage }) => leader !== undefined && usage !== undefined);
}

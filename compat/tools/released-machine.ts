// SPDX-License-Identifier: Apache-2.0
// Loads a release's state machine and test helpers. The module paths are those of release 0.11, and may differ in later
// releases.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

export interface Command {
  readonly type: string;
  readonly [field: string]: unknown;
}

export interface Shard {
  windowMs: number;
  timeMs: number;
  readonly state: {
    confState: object;
    readonly stateHash: string;
    readonly revision: number;
    readonly appliedIndex: number;
    readonly chunkSetVersion: number;
    readonly generations: readonly { readonly id: number }[];
  };
  applyEntries(entries: readonly { readonly data: Uint8Array }[]): readonly object[];
  applyAll(...commands: readonly Command[]): readonly object[];
  coldChecked(command: Command): Command;
  findExpired(nowMs: number): readonly Command[];
  read(operation: object): { readonly link?: { readonly createRevision: number; readonly creatorId: string } };
  seal(): void;
}

export interface Step {
  readonly elapsedMs: number;
  readonly seal: boolean;
  readonly retire: boolean;
  readonly merge: object | undefined;
  readonly commands: readonly Command[];
}

interface Merges {
  begin(choice: object): Promise<void>;
  endDue(): void;
  repeatAll(): void;
}

/** A fast-check generator. */
interface Arbitrary<T> {
  readonly generates?: T;
}

export interface Release {
  readonly TestShard: new () => Shard;
  readonly OverlappingMerges: new (shard: Shard) => Merges;
  readonly coldHistory: Arbitrary<readonly Step[]>;
  readonly attributes: Arbitrary<object>;
  readonly seriesCommand: Arbitrary<Command>;
  readonly newestLevel: number;
  readonly targetShardState: object;
  readonly pointNamespaces: readonly number[];
  readonly dedup: (name?: string) => object;
  readonly createLink: (code: string, fields: object) => Command;
  readonly createLinks: (codes: readonly string[], fields: object) => Command;
  readonly withEvents: (commands: readonly Command[], settings: object, random: object) => readonly Command[];
  readonly withDestinations: (command: Command) => Command;
  readonly encodeSegment: (entries: readonly object[]) => Uint8Array;
  readonly encodeClickRow: (cells: object) => Uint8Array;
  readonly encodeFloor: (floor: object) => Uint8Array;
  readonly addCell: (cells: object, quarter: number, combination: string, count: number) => void;
  readonly joinTerms: (terms: object) => string;
  readonly partitionOf: (series: string) => number;
  readonly segmentKey: (partition: number, slotMs: number, name: string) => Uint8Array;
  readonly sumOf: (rows: readonly object[]) => object;
  readonly updateLink: (code: string, fields: object) => Command;
  readonly deleteLink: (code: string) => Command;
  readonly recordSuffix: (kind: string, id: string) => Uint8Array;
  readonly appendStream: (name: string, texts: readonly string[], fields?: object) => Command;
  readonly changeStream: (name: string, action: string, fields: object) => Command;
  readonly retireOldest: (shard: Shard) => void;
  readonly rowsOfGeneration: (shard: Shard, id: number) => readonly { key: Uint8Array; value: Uint8Array }[];
  readonly decodeEntry: (data: Uint8Array) => { readonly timeMs: number; readonly commands: readonly Command[] };
  readonly encodeEntry: (content: object) => Uint8Array;
  readonly encodeResult: (result: object) => Uint8Array;
  readonly encodeShardState: (state: object) => Uint8Array;
  readonly sample: <T>(arbitrary: Arbitrary<T>, options: { readonly numRuns: number; readonly seed: number }) => T[];
}

export async function loadRelease(tree: string): Promise<Release> {
  const helpers = ['test-shard', 'overlapping-merges', 'histories', 'lifecycle', 'commands', 'stream-commands'];
  const machine = [
    ...[...helpers, 'record-arbitraries', 'series-arbitraries'].map((name) => `testing/${name}`),
    ...['results/result-codec', 'state/shard-state', 'rows/keys', 'rows/record-row', 'prepare', 'entry-codec'],
    ...['events/link-events', 'clicks/rows/click-records', 'clicks/rows/click-cells'].map((name) => `../links/${name}`),
    '../lifecycle/row-balance',
  ];
  const modules = [
    ...machine.map((name) => `node/src/core/statemachine/${name}.ts`),
    'common/src/levels.ts',
    'node_modules/fast-check/lib/fast-check.js',
  ];
  const loaded = await Promise.all(modules.map(async (one) => import(pathToFileURL(join(tree, one)).href)));
  return Object.assign({}, ...loaded) as Release;
}

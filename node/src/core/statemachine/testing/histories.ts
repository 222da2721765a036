// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import type { Command } from '../commands/table.ts';
import { dedup, newLinkRows, packCodes } from './commands.ts';

// Generates histories whose commands often conflict: they use few codes, few keys, low revisions, and expiry times
// close to the entry timestamps.

/** The commands used in histories. The model (model.ts) implements all of them. */
export type HistoryCommand = Extract<
  Command,
  {
    readonly type:
      | 'createLink'
      | 'createLinks'
      | 'updateLink'
      | 'deleteLink'
      | 'collectExpired'
      | 'kvPut'
      | 'kvDelete'
      | 'kvBatch'
      | 'kvWrites';
  }
>;

/** Specifies which runs of chunks are merged, and how the merge ends. */
export interface MergeChoice {
  /** The number of newest runs to leave unmerged. */
  readonly skip: number;
  readonly runs: number;
  /** The maximum number of rows per output. */
  readonly outputRows: number;
  /** The number of entries between the start and the end of the merge. */
  readonly entries: number;
  readonly abandon: boolean;
}

export interface Step {
  readonly elapsedMs: number;
  /** Whether the active generation is sealed before the entry. */
  readonly seal: boolean;
  /** Whether the oldest sealed generation, if there is one, is retired before the entry. */
  readonly retire: boolean;
  /** A merge to start before the entry, unless one is in progress. */
  readonly merge: MergeChoice | undefined;
  readonly commands: readonly HistoryCommand[];
}

const code = fc.constantFrom('a', 'b', 'c/d', 'zz00zz00');
const key = fc.constantFrom('k', 'l', 'm').map(utf8);
const value = fc.constantFrom('', '1', '22').map(utf8);
const url = fc.constantFrom('https://one/', 'https://two/');
const ifRevision = fc.option(fc.integer({ min: 0, max: 12 }), { nil: undefined });
const expiresAtMs = fc.integer({ min: 1000, max: 1600 });
const orUndefined = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined });

/**
 * Generates a `createLinks` command. Its codes may have been taken after the leader generated them. An undefined code
 * means that the leader found no free code.
 */
const createTogether = fc
  .array(
    fc.record({
      code: fc.constantFrom('zz00zz00', 'yy11yy11', undefined),
      url,
      creatorId: fc.constantFrom('ada', 'bob'),
      expiresAtMs: orUndefined(expiresAtMs),
      key: fc.constantFrom('link 1', 'link 2', undefined),
    }),
    { minLength: 1, maxLength: 3 },
  )
  .map((links) => ({
    type: 'createLinks' as const,
    ...(links[0]?.key !== undefined && { linkDedups: links.map((link) => dedup(link.key ?? 'link 3')) }),
    codeLength: 8,
    count: links.length,
    rows: newLinkRows(links),
    codes: packCodes(
      links.map((link) => link.code),
      8,
    ),
  }));

const mutation = fc.oneof(
  createTogether,
  fc.record({
    type: fc.constant('createLink' as const),
    code,
    generated: fc.boolean(),
    codeLength: fc.constant(8),
    url,
    creatorId: fc.constantFrom('ada', 'bob'),
    expiresAtMs: orUndefined(expiresAtMs),
    reuseDeadCodes: fc.boolean(),
  }),
  fc.record({
    type: fc.constant('updateLink' as const),
    code,
    url: orUndefined(url),
    expiresAtMs: fc.oneof(fc.constantFrom(null, undefined), expiresAtMs),
    disabled: orUndefined(fc.boolean()),
    ifRevision,
  }),
  fc.record({ type: fc.constant('deleteLink' as const), code, ifRevision }),
  fc.record({ type: fc.constant('kvPut' as const), key, value, ifRevision }),
  fc.record({ type: fc.constant('kvDelete' as const), key, ifRevision }),
  fc.record({
    type: fc.constantFrom('kvBatch' as const, 'kvWrites' as const),
    operations: fc.array(fc.record({ key, value: orUndefined(value), ifRevision }), { minLength: 1, maxLength: 3 }),
  }),
);

/** A mutation with a unique idempotency key. As in the services, the fingerprint is derived from the request. */
const keyedMutation = fc.tuple(mutation, fc.uuid()).map(([body, id]): HistoryCommand => {
  const fingerprint = Uint8Array.from({ length: 8 }, () => 0);
  for (const [i, unit] of [...JSON.stringify(body)].entries()) {
    fingerprint[i % 8] = ((fingerprint[i % 8] ?? 0) * 31 + unit.charCodeAt(0)) & 0xff;
  }
  return { ...body, dedup: { key: utf8(id).slice(0, 16), fingerprint } };
});

/** A `collectExpired` command that a leader could have proposed. It may be stale. */
const collection: fc.Arbitrary<HistoryCommand> = fc.record({
  type: fc.constant('collectExpired' as const),
  code,
  revision: fc.integer({ min: 1, max: 12 }),
  expiresAtMs,
});

/** A retry repeats an earlier command. Some retries reuse the idempotency key with a different fingerprint. */
const action = fc.oneof(
  { weight: 6, arbitrary: keyedMutation },
  { weight: 1, arbitrary: collection },
  { weight: 2, arbitrary: fc.record({ retryOf: fc.nat(), changed: fc.boolean() }) },
);

export const mergeChoice: fc.Arbitrary<MergeChoice> = fc.record({
  skip: fc.integer({ min: 0, max: 2 }),
  runs: fc.integer({ min: 1, max: 4 }),
  outputRows: fc.integer({ min: 1, max: 6 }),
  entries: fc.integer({ min: 0, max: 2 }),
  abandon: fc.integer({ min: 0, max: 5 }).map((roll) => roll === 0),
});

/** How often a step seals, retires or merges: n means once in n steps on average, and 0 means never. */
interface Odds {
  readonly seal: number;
  readonly retire: number;
  readonly merge: number;
}

function historyOf(
  odds: Odds,
  lengths: { readonly minLength?: number; readonly maxLength: number },
): fc.Arbitrary<readonly Step[]> {
  const roll = (oneIn: number) => fc.nat({ max: Math.max(0, oneIn - 1) }).map((rolled) => oneIn > 0 && rolled === 0);
  const step = fc.record({
    elapsedMs: fc.constantFrom(0, 1, 50, 100),
    seal: roll(odds.seal),
    retire: roll(odds.retire),
    merge: fc.tuple(roll(odds.merge), mergeChoice).map(([merges, choice]) => (merges ? choice : undefined)),
    actions: fc.array(action, { minLength: 1, maxLength: 5 }),
  });
  return fc.array(step, lengths).map((steps) => {
    const requests: HistoryCommand[] = [];
    return steps.map(({ actions, ...rest }) => ({
      ...rest,
      commands: actions.flatMap((next): HistoryCommand[] => {
        if ('type' in next) {
          if (next.type !== 'collectExpired') requests.push(next);
          return [next];
        }
        const again = requests[next.retryOf % Math.max(1, requests.length)];
        return again === undefined || !('dedup' in again) ? [] : [next.changed ? changed(again) : again];
      }),
    }));
  });
}

export const history = historyOf({ seal: 5, retire: 5, merge: 0 }, { maxLength: 12 });

/** Generates histories in which most rows soon move to chunks, and those chunks are merged often. */
export const coldHistory = historyOf({ seal: 2, retire: 2, merge: 2 }, { minLength: 8, maxLength: 20 });

function changed(command: Extract<HistoryCommand, { readonly dedup: unknown }>): HistoryCommand {
  return { ...command, dedup: { ...command.dedup, fingerprint: new Uint8Array(8).fill(0xff) } };
}

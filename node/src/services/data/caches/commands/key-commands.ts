// SPDX-License-Identifier: Apache-2.0
// The commands that list, count and delete keys.
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import { Glob } from '@shortlink/common/data/glob.ts';
import type { ByteString, CacheArgs, CacheReply } from '../../../../ports/cache-peers.ts';
import { allKeys, CommandError, ok, oneKey, parseInt64, syntaxError, tooLargeCode } from './command.ts';
import type { CacheCommandSpec, CommandContext } from './command.ts';

/** A cursor is `tag * slotsPerTag + slot`. */
const slotsPerTag = 2 ** 24;
const scanMaxCount = 10_000;
/** The size limit of a page. A page always contains at least one entry, even if that entry is larger. */
const pageMaxBytes = 2 ** 20;
/** Bounds the time to match one key. */
const patternMaxBytes = 1024;
/**
 * A limit on pattern-matching steps. It bounds the time spent on matching for one page of `SCAN`, and the extra time
 * that a costly pattern adds to `KEYS`.
 */
const matchMaxSteps = 2 ** 22;
/**
 * The number of matching steps that `KEYS` allows for each byte of a key, in addition to `matchMaxSteps`. Only a
 * pattern with more than 64 elements between two `*` wildcards can need more steps per byte.
 */
const usualStepsPerByte = 3;

function checkPattern(pattern: ByteString): ByteString {
  if (pattern.length <= patternMaxBytes) return pattern;
  throw new CommandError(`${tooLargeCode} the pattern has ${pattern.length} bytes; the limit is ${patternMaxBytes}`);
}

function parseScanOptions(args: CacheArgs): { pattern: ByteString; count: number; type: string } {
  const options = { pattern: '*', count: 10, type: 'string' };
  for (let i = 2; i < args.length; i += 2) {
    const value = args[i + 1];
    const option = args[i]?.toLowerCase();
    if (value === undefined) throw syntaxError();
    if (option === 'match') options.pattern = checkPattern(value);
    else if (option === 'type') options.type = value.toLowerCase();
    else if (option === 'count' && parseInt64(value) > 0n) options.count = Math.min(Number(value), scanMaxCount);
    else throw syntaxError();
  }
  return options;
}

/** A cursor from an earlier owner restarts the scan: `SCAN` may return a key twice, but must not miss one. */
function scan({ store, cursorTag }: CommandContext, args: CacheArgs): CacheReply {
  if (!/^\d{1,20}$/.test(args[1] ?? '')) throw new CommandError('ERR invalid cursor');
  const { pattern, count, type } = parseScanOptions(args);
  const base = cursorTag * slotsPerTag;
  const start = Number(args[1]) - base;
  const keys: ByteString[] = [];
  const glob = new Glob(pattern);
  let visited = 0;
  let bytes = 0;
  if (type !== 'string') return ['0', keys];
  for (const { key, slot } of store.fromSlot(start >= 0 && start < slotsPerTag ? start : 0)) {
    bytes += key.length;
    if (visited++ === count || bytes > pageMaxBytes || glob.steps > matchMaxSteps) return [String(base + slot), keys];
    if (glob.matches(key)) keys.push(key);
  }
  return ['0', keys];
}

function matchingKeys({ store }: CommandContext, [, pattern = '']: CacheArgs): CacheReply {
  const prefix = /^[^*?[\\]*/.exec(checkPattern(pattern))?.[0] ?? '';
  const keys: ByteString[] = [];
  const glob = new Glob(pattern);
  let bytes = 0;
  for (const { key } of store.from(prefix)) {
    if (!key.startsWith(prefix)) break;
    if (glob.matches(key)) keys.push(key);
    bytes += key.length;
    if (glob.steps > matchMaxSteps + usualStepsPerByte * bytes)
      throw new CommandError(`${tooLargeCode} the pattern takes too long to match; shorten it, or use SCAN`);
  }
  return keys;
}

/**
 * `RANGE prefix start end limit` returns `[next, entries]`, where an entry is `[key, value, ttlMs]`. An empty `end` is
 * unbounded, `next` is the first key of the next page or null, and `ttlMs` is -1 for entries that do not expire.
 */
function range({ store }: CommandContext, [, prefix = '', start = '', end = '', limit = '']: CacheArgs): CacheReply {
  const count = Math.min(Number(parseInt64(limit)), cacheLimits.pageMaxEntries);
  const entries: CacheReply[] = [];
  let bytes = 0;
  for (const { key, value, expiresAtMs } of store.from(start > prefix ? start : prefix)) {
    if (!key.startsWith(prefix) || (end !== '' && key >= end)) break;
    bytes += key.length + value.length;
    if (entries.length >= count || (entries.length > 0 && bytes > pageMaxBytes)) return [key, entries];
    const ttlMs = Math.min(Math.round(expiresAtMs - store.nowMs), Number.MAX_SAFE_INTEGER);
    entries.push([key, value, expiresAtMs === Infinity ? -1 : ttlMs]);
  }
  return [null, entries];
}

export function isFlushMode([, mode = 'sync', ...rest]: CacheArgs): boolean {
  return rest.length === 0 && /^a?sync$/i.test(mode);
}

function flush({ store }: CommandContext, args: CacheArgs): CacheReply {
  if (!isFlushMode(args)) throw syntaxError();
  store.clear();
  return ok;
}

function countKeys({ store }: CommandContext): CacheReply {
  store.removeExpired(Infinity);
  return store.size;
}

const deleteKeys: CacheCommandSpec = {
  arity: -2,
  access: 'write',
  keys: allKeys,
  run: ({ store }, args) => args.slice(1).filter((key) => store.delete(key)).length,
};

export const keyCommands: Readonly<Record<string, CacheCommandSpec>> = {
  del: deleteKeys,
  unlink: deleteKeys,
  exists: {
    arity: -2,
    access: 'read',
    keys: allKeys,
    run: ({ store }, args) => args.slice(1).filter((key) => store.peek(key) !== undefined).length,
  },
  type: {
    arity: 2,
    access: 'read',
    keys: oneKey,
    run: ({ store }, [, key = '']) => ({ status: store.peek(key) === undefined ? 'none' : 'string' }),
  },
  scan: { arity: -2, access: 'read', run: scan },
  keys: { arity: 2, access: 'read', run: matchingKeys },
  range: { arity: 5, access: 'read', run: range },
  dbsize: { arity: 1, access: 'read', run: countKeys },
  flushdb: { arity: -1, access: 'write', run: flush },
};

// SPDX-License-Identifier: Apache-2.0
// Validates stream names, and derives routing keys and row keys from them.
import { concatBytes, copyBytes, emptyBytes, newBytes, textOrUndefined, utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { getUint64, namespaces, setUint64 } from './keys.ts';
import type { PointRow } from './keys.ts';

/** The row kind, which follows the name in a key. Never change or reuse a number. */
const rowKinds = { head: 1, batch: 2, producer: 3 } as const;
/** The first byte of the routing key of a stream without a `{tag}`. */
const untaggedPrefix = 0x01;
const numberBytes = 8;

/** Returns why a stream name is invalid, or undefined if it is valid. */
export function streamNameProblem(name: string): string | undefined {
  const bytes = utf8(name).length;
  if (bytes === 0 || bytes > limits.streamNameMaxBytes)
    return `stream name must be 1 to ${limits.streamNameMaxBytes} bytes, got ${bytes}`;
  if (!name.isWellFormed() || /\p{Cc}/u.test(name)) return 'stream name must not contain control characters';
  if (name.startsWith('$')) return 'stream names that begin with $ are reserved';
  return /[{}]/.test(name) && tagOf(name) === undefined
    ? 'stream name may contain at most one {routing key} and no other braces'
    : undefined;
}

/** Returns the text in `{…}`, which co-locates the stream with the link or key of that name. */
function tagOf(name: string): string | undefined {
  return /^[^{}]*\{([^{}]+)\}[^{}]*$/.exec(name)?.[1];
}

/** Returns a stream's routing key. Without a `{tag}`, it is a hash of the name, which spreads streams evenly. */
export function streamPoint(name: string): Uint8Array {
  return keysOf(name).point;
}

interface StreamKeys {
  readonly point: Uint8Array;
  /** The key prefix shared by all of the stream's rows. */
  readonly prefix: Uint8Array;
}

/** Cached because each append needs the key several times and the hash is slow. */
const recentKeys = new Map<string, StreamKeys>();
const recentKeysMax = 4096;

function keysOf(name: string): StreamKeys {
  let place = recentKeys.get(name);
  if (place === undefined) {
    const point = copyBytes(pointOf(name));
    place = { point, prefix: copyBytes(concatBytes(point, Uint8Array.of(0), utf8(name), Uint8Array.of(0))) };
    if (recentKeys.size >= recentKeysMax) recentKeys.clear();
    recentKeys.set(name, place);
  }
  return place;
}

function pointOf(name: string): Uint8Array {
  const tag = tagOf(name);
  if (tag !== undefined) return utf8(tag);
  // 64-bit FNV-1a, truncated to 40 bits. The hash is mixed before truncation, because its high bits barely differ for
  // names like `a.1` and `a.2`.
  let hash = 0xcbf2_9ce4_8422_2325n;
  for (const byte of utf8(name)) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100_0000_01b3n);
  for (const factor of [0xff51_afd7_ed55_8ccdn, 0xc4ce_b9fe_1a85_ec53n])
    hash = BigInt.asUintN(64, (hash ^ (hash >> 33n)) * factor);
  hash ^= hash >> 33n;
  return concatBytes(Uint8Array.of(untaggedPrefix), utf8((hash & 0xff_ffff_ffffn).toString(16).padStart(10, '0')));
}

function rowSuffix(name: string, kind: number, rest: Uint8Array): Uint8Array {
  const { prefix } = keysOf(name);
  const suffix = newBytes(prefix.length + 1 + rest.length);
  suffix.set(prefix);
  suffix[prefix.length] = kind;
  suffix.set(rest, prefix.length + 1);
  return suffix;
}

export function streamHeadKey(name: string): Uint8Array {
  return rowSuffix(name, rowKinds.head, emptyBytes);
}

/** Returns the key of the batch whose first message has this number. */
export function streamBatchKey(name: string, number: number): Uint8Array {
  const place = new Uint8Array(numberBytes);
  setUint64(place, 0, number);
  return rowSuffix(name, rowKinds.batch, place);
}

export function batchNumberOf(key: Uint8Array): number {
  return getUint64(key, key.length - numberBytes);
}

export function streamProducerKey(name: string, producer: string): Uint8Array {
  return rowSuffix(name, rowKinds.producer, utf8(producer));
}

/** A parsed row key: the key prefix that identifies the row's stream, and the kind of row. */
export interface ParsedStreamKey {
  readonly stream: Uint8Array;
  readonly kind: keyof typeof rowKinds;
}

/** Parses a row key; undefined if the kind is unknown. A stream's head sorts before its other rows. */
export function parseStreamKey(suffix: Uint8Array): ParsedStreamKey | undefined {
  const end = suffix.indexOf(0, suffix.indexOf(0) + 1) + 1;
  const number = suffix[end];
  if (number === rowKinds.head) return { stream: suffix.subarray(0, end), kind: 'head' };
  if (number === rowKinds.producer) return { stream: suffix.subarray(0, end), kind: 'producer' };
  const isBatch = number === rowKinds.batch && suffix.length === end + 1 + numberBytes;
  return isBatch ? { stream: suffix.subarray(0, end), kind: 'batch' } : undefined;
}

export function headKeyOf({ stream }: ParsedStreamKey): Uint8Array {
  return concatBytes(stream, Uint8Array.of(rowKinds.head));
}

/** Returns the first key after all of a stream's batches. */
export function keyAfterBatches({ stream }: ParsedStreamKey): Uint8Array {
  return concatBytes(stream, Uint8Array.of(rowKinds.batch + 1));
}

/** Returns the stream's name if the row is a stream head; otherwise undefined. */
export function nameOfHead(suffix: Uint8Array): string | undefined {
  if (suffix.at(-1) !== rowKinds.head || suffix.at(-2) !== 0) return undefined;
  const from = suffix.indexOf(0) + 1;
  const name = suffix.subarray(from, -2);
  return name.length > 0 && !name.includes(0) ? textOrUndefined(name) : undefined;
}

export function streamPointRow(suffix: Uint8Array): PointRow {
  return { namespace: namespaces.stream, suffix };
}

// SPDX-License-Identifier: Apache-2.0
// Encodes the cluster map as JSON, and refuses maps of a version or feature level that this program does not support.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { fromHex, fromUtf8, toHex, utf8 } from '@shortlink/common/bytes.ts';
import { newestLevel, releaseFor } from '@shortlink/common/levels.ts';
import type { Shape } from '@shortlink/common/shape.ts';
import { levelOf } from './cluster-map.ts';
import type { ClusterMap, MapVersion } from './cluster-map.ts';
import { isClusterMap } from './map-shapes.ts';

/**
 * Encodes a value as JSON with byte strings as {"hex": "…"}. It is used for the meta group's commands and state, which
 * are small, rare and useful to read. Frequent data has binary codecs.
 */
export function encodeJson(value: unknown): Uint8Array {
  return utf8(JSON.stringify(value, bytesAsHex));
}

/**
 * Tests the value itself instead of its JSON form, because bytes from RocksDB may be a subclass of Uint8Array with its
 * own toJSON.
 */
function bytesAsHex(this: Readonly<Record<string, unknown>>, key: string, item: unknown): unknown {
  const value = this[key];
  return value instanceof Uint8Array ? { hex: toHex(value) } : item;
}

/** @throws DecodeError for everything that `encodeJson` does not write */
export function decodeJson(bytes: Uint8Array): unknown {
  try {
    return withBytes(JSON.parse(fromUtf8(bytes)));
  } catch (cause) {
    // No UTF-8, no JSON, no hexadecimal digits, or nested too deeply for the stack.
    throw new DecodeError('invalid JSON encoding', { cause });
  }
}

/** Puts byte strings in the place of {"hex": "…"}. A reviver would be called for each field, and take several times as long. */
function withBytes(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if ('hex' in value && typeof value.hex === 'string') return fromHex(value.hex);
  for (const [key, item] of Object.entries(value)) {
    const decoded = withBytes(item);
    // An assignment to the key __proto__ would do something else.
    if (decoded !== item) Object.defineProperty(value, key, { value: decoded });
  }
  return value;
}

/**
 * Decodes JSON that another node sent.
 * @throws DecodeError when it does not have this shape
 */
export function decodeShape<T>(bytes: Uint8Array, isValid: Shape<T>, what: string): T {
  const value = decodeJson(bytes);
  if (!isValid(value)) throw new DecodeError(`${what} has a missing or invalid field`);
  return value;
}

/** Returns undefined for JSON of another shape: a malformed message of another node counts as none. */
export function readShape<T>(bytes: Uint8Array, isValid: Shape<T>): T | undefined {
  try {
    return decodeShape(bytes, isValid, 'the message');
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

/** The data is of a later release, on which a user has to act. */
export class LaterReleaseError extends DecodeError {}

const newestVersion: MapVersion = 3;
const readVersions: readonly unknown[] = [2, newestVersion] satisfies readonly MapVersion[];

/**
 * Checks the version of the meta group's JSON.
 * @throws LaterReleaseError if a later program wrote it; DecodeError for anything else that this one cannot read.
 */
export function checkVersion(value: unknown, what: string): void {
  const version = typeof value === 'object' && value !== null && 'version' in value ? value.version : 1;
  if (readVersions.includes(version)) return;
  const message = `${what} has version ${JSON.stringify(version)}; this program reads versions ${readVersions.join(', ')}`;
  throw typeof version === 'number' && version > newestVersion
    ? new LaterReleaseError(message)
    : new DecodeError(message);
}

/**
 * Checks that this program supports the level of a cluster.
 * @throws LaterReleaseError: the node must not take part.
 */
export function checkLevel(map: ClusterMap | undefined): void {
  const level = levelOf(map);
  if (level > newestLevel)
    throw new LaterReleaseError(
      `the cluster is at feature level ${level}, but this program supports only level ${newestLevel}: ` +
        `upgrade to ${releaseFor(level)}`,
    );
}

/**
 * Decodes a map from a cache or another node; null stands for no map.
 * @throws DecodeError for a malformed map; LaterReleaseError for a version or a level that this program does not support
 */
export function decodeMap(bytes: Uint8Array): ClusterMap | undefined {
  const value = decodeJson(bytes);
  if (value === null) return undefined;
  checkVersion(value, 'the cluster map');
  if (!isClusterMap(value)) throw new DecodeError('the cluster map has a missing or invalid field');
  checkLevel(value);
  return value;
}

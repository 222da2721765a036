// SPDX-License-Identifier: Apache-2.0
// Encodes the cluster map as JSON, and rejects maps whose version or feature level this release does not support.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { fromHex, fromUtf8, toHex, utf8 } from '@shortlink/common/bytes.ts';
import { newestLevel, releaseFor } from '@shortlink/common/levels.ts';
import type { Shape } from '@shortlink/common/shape.ts';
import { isClusterMap, levelOf } from './cluster-map.ts';
import type { ClusterMap, MapVersion } from './cluster-map.ts';

/**
 * Encodes a value as JSON, representing byte strings as {"hex": "…"}. The meta group's commands and state use JSON
 * because they are small, rarely written and useful to inspect. High-volume data uses binary codecs.
 */
export function encodeJson(value: unknown): Uint8Array {
  return utf8(JSON.stringify(value, bytesAsHex));
}

/**
 * A `JSON.stringify` replacer that encodes byte strings as hexadecimal. It checks the original value, `this[key]`,
 * instead of `item`. Bytes from RocksDB may be a subclass of Uint8Array that has a `toJSON` method, and `item` is then
 * the result of that method.
 */
function bytesAsHex(this: Readonly<Record<string, unknown>>, key: string, item: unknown): unknown {
  const value = this[key];
  return value instanceof Uint8Array ? { hex: toHex(value) } : item;
}

/** @throws DecodeError if the bytes are not valid `encodeJson` output. */
export function decodeJson(bytes: Uint8Array): unknown {
  try {
    return withBytes(JSON.parse(fromUtf8(bytes)));
  } catch (cause) {
    // Invalid UTF-8, JSON or hexadecimal, or nesting deep enough to overflow the stack.
    throw new DecodeError('invalid JSON encoding', { cause });
  }
}

/**
 * Replaces each {"hex": "…"} with a byte string. A `JSON.parse` reviver would run for every field and be several times
 * slower.
 */
function withBytes(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if ('hex' in value && typeof value.hex === 'string') return fromHex(value.hex);
  for (const [key, item] of Object.entries(value)) {
    const decoded = withBytes(item);
    // Plain assignment would change the prototype if the key were `__proto__`.
    if (decoded !== item) Object.defineProperty(value, key, { value: decoded });
  }
  return value;
}

/**
 * Decodes JSON that another node sent.
 * @throws DecodeError if `isValid` rejects the decoded value.
 */
export function decodeShape<T>(bytes: Uint8Array, isValid: Shape<T>, what: string): T {
  const value = decodeJson(bytes);
  if (!isValid(value)) throw new DecodeError(`${what} has a missing or invalid field`);
  return value;
}

/**
 * Like `decodeShape`, but returns undefined for invalid input, so that a malformed message from another node is
 * ignored.
 */
export function readShape<T>(bytes: Uint8Array, isValid: Shape<T>): T | undefined {
  try {
    return decodeShape(bytes, isValid, 'the message');
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

/** Reports that the data was written by a newer release. An administrator must intervene. */
export class LaterReleaseError extends DecodeError {}

const newestVersion: MapVersion = 3;
const readVersions: readonly unknown[] = [2, newestVersion] satisfies readonly MapVersion[];

/**
 * Checks the version of the meta group's JSON.
 *
 * @throws LaterReleaseError if a newer release wrote it, or DecodeError for any other unsupported version.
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
 * Checks that this release supports the cluster's feature level.
 *
 * @throws LaterReleaseError if it does not, in which case the node must not participate in the cluster.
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
 * Decodes a map from a cache or another node. JSON null means that there is no map.
 *
 * @throws DecodeError for a malformed map, or LaterReleaseError for an unsupported version or feature level.
 */
export function decodeMap(bytes: Uint8Array): ClusterMap | undefined {
  const value = decodeJson(bytes);
  if (value === null) return undefined;
  checkVersion(value, 'the cluster map');
  if (!isClusterMap(value)) throw new DecodeError('the cluster map has a missing or invalid field');
  checkLevel(value);
  return value;
}

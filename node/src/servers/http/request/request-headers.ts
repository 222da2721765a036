// SPDX-License-Identifier: Apache-2.0
// Interprets the conditional, idempotency, acknowledgement and consistency headers. A write never ignores a header
// that asks for a guarantee: it either provides the guarantee or rejects the request.
import type { IncomingHttpHeaders } from 'node:http';
import { consistencies } from '@shortlink/api/headers.ts';
import type { Operation } from '@shortlink/api/operation.ts';
import { ackHeader, ackLevelOf } from '@shortlink/common/data/ack-level.ts';
import type { AckLevel } from '@shortlink/common/data/ack-level.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { Consistency } from '../../../ports/shards.ts';
import { checkRoutingHint } from '../../../services/links/write/routing-hint.ts';

export const nearHeader = 'x-shortlink-near';

interface HeaderOptions {
  readonly ack: AckLevel | undefined;
  readonly consistency: Consistency;
  readonly idempotencyKey: string | undefined;
  /** The routing hint, or `ask` if the client wants to receive a routing hint before its request is executed. */
  readonly near: string | undefined;
  readonly ifRevision: Revision | undefined;
}

/** @throws ServiceError invalid or preconditionFailed */
export function headerOptionsOf(operation: Operation, headers: IncomingHttpHeaders): HeaderOptions {
  return {
    ack: ackOf(operation, headers),
    consistency: operation.headers?.includes('consistency') === true ? consistencyOf(headers) : 'linearizable',
    idempotencyKey: idempotencyKeyOf(operation, headers),
    near: nearOf(operation, headers),
    ifRevision: operation.method === 'GET' ? undefined : requiredRevision(operation, headers),
  };
}

/** Evaluates the conditions of a successful read (RFC 9110 §13.2.2). @throws ServiceError preconditionFailed */
export function isNotModified(headers: IncomingHttpHeaders, etag: string | undefined): boolean {
  const { 'if-match': match, 'if-none-match': noneMatch } = headers;
  const matches = (list: string): boolean => list === '*' || list.split(',').some((tag) => strongForm(tag) === etag);
  if (match !== undefined && !matches(match)) {
    const message = `If-Match is ${match}, but the resource has ${etag === undefined ? 'no ETag' : `the ETag ${etag}`}`;
    throw new ServiceError('preconditionFailed', message, { field: 'If-Match' });
  }
  return noneMatch !== undefined && matches(noneMatch);
}

function ackOf(operation: Operation, headers: IncomingHttpHeaders): AckLevel | undefined {
  const text = headers[ackHeader]?.toString();
  if (text === undefined || operation.method === 'GET') return undefined;
  if (operation.headers?.includes('ack') !== true) throw unsupported('X-Shortlink-Ack');
  return ackLevelOf(text);
}

function nearOf(operation: Operation, headers: IncomingHttpHeaders): string | undefined {
  const text = headers[nearHeader]?.toString() ?? '';
  if (text === '' || operation.headers?.includes('near') !== true) return undefined;
  return text === 'ask' ? text : checkRoutingHint(text, 'X-Shortlink-Near');
}

function consistencyOf(headers: IncomingHttpHeaders): Consistency {
  const text = headers['x-shortlink-consistency'] ?? 'linearizable';
  const consistency = consistencies.find((one) => one === text);
  if (consistency !== undefined) return consistency;
  throw invalid('X-Shortlink-Consistency', `must be one of: ${consistencies.join(', ')}`);
}

function idempotencyKeyOf(operation: Operation, headers: IncomingHttpHeaders): string | undefined {
  const key = headers['idempotency-key']?.toString();
  if (key === undefined || operation.headers?.includes('idempotencyKey') === true) return key;
  const isRepeatable = operation.method === 'POST' ? operation.isIdempotent === true : operation.isAtMostOnce !== true;
  if (isRepeatable) return undefined;
  throw unsupported('Idempotency-Key');
}

/** Returns the revision that a write requires. 0 means that the resource must not exist. */
function requiredRevision(operation: Operation, headers: IncomingHttpHeaders): Revision | undefined {
  const { method, response, headers: supported = [] } = operation;
  const { 'if-match': match, 'if-none-match': noneMatch } = headers;
  // If-Unmodified-Since is not supported, but can be ignored if If-Match is present, which takes precedence (RFC 9110
  // §13.1.4).
  if (match === undefined && headers['if-unmodified-since'] !== undefined) throw unsupported('If-Unmodified-Since');
  if (noneMatch !== undefined) {
    // An operation that only creates resources (status 201) always satisfies `If-None-Match: *`.
    if (!supported.includes('ifAbsent') && response.status !== 201) throw unsupported('If-None-Match');
    if (noneMatch === '*' && match === undefined) return 0;
    throw invalid('If-None-Match', 'must be *, and cannot be combined with If-Match');
  }
  // Ignore `If-Match: *` for PATCH and DELETE. The header requires only that the resource exists, and these methods
  // already require that.
  if (match === undefined || (match === '*' && (method === 'PATCH' || method === 'DELETE'))) return undefined;
  if (!supported.includes('ifRevision')) throw unsupported('If-Match');
  if (match === '*') throw invalid('If-Match', 'must be an ETag; this operation does not support *');
  const revision = Number(/^"(\d{1,16})"$/.exec(strongForm(match))?.[1]);
  if (Number.isSafeInteger(revision)) return revision;
  const message = `If-Match must be a single quoted ETag, such as "7", but is ${match}`;
  throw new ServiceError('preconditionFailed', message, { field: 'If-Match' });
}

/**
 * Removes the `W/` prefix, which a compressing proxy adds to mark an ETag as weak. This API's ETags identify a revision
 * rather than bytes, so the weak and strong forms are equivalent.
 */
function strongForm(etag: string): string {
  return etag.trim().replace(/^W\//, '');
}

function unsupported(header: string): ServiceError {
  return invalid(header, 'is not supported by this operation; remove the header');
}

function invalid(field: string, problem: string): ServiceError {
  return new ServiceError('invalid', `${field} ${problem}`, { field });
}

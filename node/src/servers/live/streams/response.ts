// SPDX-License-Identifier: Apache-2.0
// Builds the success and error responses of the Durable Streams protocol.
import { formatOffset } from '../../../services/data/streams/stream-offset.ts';
import { problemResponse } from '../../shared/error-body.ts';
import { STATUS_CODES } from '../../shared/node-http.ts';
import type { LongBody } from './body.ts';

export type Headers = Readonly<Record<string, string>>;

export interface StreamResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly body?: string | Uint8Array | LongBody;
}

/** An error with a status and headers defined by the protocol. */
export class Rejection extends Error {
  override readonly name = 'Rejection';
  readonly status: number;
  readonly headers: Headers;

  constructor(status: number, message: string, headers: Headers = {}) {
    super(message);
    this.status = status;
    this.headers = headers;
  }
}

export function noStream(): Rejection {
  return new Rejection(404, 'stream not found; create it with PUT');
}

/** Converts an error to a problem response (RFC 9457). */
export function failureResponse(error: unknown): StreamResponse {
  if (!(error instanceof Rejection)) {
    const { status, headers, body } = problemResponse(error);
    // The protocol uses 400 for every invalid request.
    const known = status === 422 ? 400 : status;
    return { status: known, headers, body: JSON.stringify({ ...body, status: known }) };
  }
  const { status, message, headers } = error;
  const body = { type: 'about:blank', title: STATUS_CODES[status], status, detail: message, retryable: false };
  return { status, headers: { 'content-type': 'application/problem+json', ...headers }, body: JSON.stringify(body) };
}

/** Returns the headers that report the next offset and whether the stream is closed. */
export function offsetHeaders(
  { next, lineage }: { readonly next: number; readonly lineage: number },
  isClosed: boolean,
): Headers {
  const offset = formatOffset({ number: next, lineage });
  return { 'stream-next-offset': offset, ...(isClosed ? { 'stream-closed': 'true' } : {}) };
}

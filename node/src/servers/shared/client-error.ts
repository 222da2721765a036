// SPDX-License-Identifier: Apache-2.0
import { STATUS_CODES } from './node-http.ts';

/** Returns the raw response to a request that Node.js could not parse: its default status, plus a problem body. */
export function clientErrorResponse({ code = '', message }: NodeJS.ErrnoException, headMaxBytes: number): string {
  const problems: Readonly<Record<string, readonly [status: number, detail: string]>> = {
    HPE_HEADER_OVERFLOW: [
      431,
      `the URL and headers exceed the limit of ${headMaxBytes} bytes; for a watch, use a prefix or fewer items`,
    ],
    HPE_CHUNK_EXTENSIONS_OVERFLOW: [413, 'the chunk extensions of the request body are too large'],
    ERR_HTTP_REQUEST_TIMEOUT: [408, 'timed out waiting for the request'],
  };
  const [status, detail] = problems[code] ?? [400, `the request is not valid HTTP/1.1 (${message})`];
  const title = STATUS_CODES[status];
  const body = JSON.stringify({ type: 'about:blank', title, status, detail, retryable: status === 408 });
  return [
    `HTTP/1.1 ${status} ${title}`,
    'Connection: close',
    'Content-Type: application/problem+json',
    `Content-Length: ${Buffer.byteLength(body)}`,
    // The Origin header was not parsed, and the response contains nothing private.
    'Access-Control-Allow-Origin: *',
    '',
    body,
  ].join('\r\n');
}

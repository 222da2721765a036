// SPDX-License-Identifier: Apache-2.0
import { errorReasons } from '@shortlink/common/error-reasons.ts';
import { errorKinds } from '@shortlink/common/errors.ts';
import { code, page, table } from './base/markdown.ts';

const grpcNames: Readonly<Record<number, string>> = {
  3: 'INVALID_ARGUMENT',
  4: 'DEADLINE_EXCEEDED',
  5: 'NOT_FOUND',
  6: 'ALREADY_EXISTS',
  7: 'PERMISSION_DENIED',
  8: 'RESOURCE_EXHAUSTED',
  9: 'FAILED_PRECONDITION',
  12: 'UNIMPLEMENTED',
  13: 'INTERNAL',
  14: 'UNAVAILABLE',
  16: 'UNAUTHENTICATED',
};

const intro = `Every error has a stable, machine-readable kind and a message that may change between releases. HTTP returns errors as problem details
(RFC 9457, \`application/problem+json\`). gRPC returns a status, or a \`shortlink.types.v1.Error\` message within a streaming call.
gRPC trailers contain the kind (\`shortlink-error-kind\`), the reason (\`shortlink-error-reason\`), the invalid field (\`shortlink-error-field\`) and the maximum age of a stale read (\`shortlink-age-ms\`).

After \`timeout\` or \`internal\`, a write may or may not have been applied, so retry it with the same idempotency key. All other kinds mean that it was not applied.
The outcome is also unknown after a broken connection, which gRPC libraries report as \`UNAVAILABLE\`, and after a 502, 503 or 504 from a proxy.
The same holds for each message of a gRPC stream that has no response when the stream ends.

A request with several writes, such as an import, a purge or a SCIM change, returns \`timeout\` if an outage or a full disk interrupts it after the first one. Repeat it to complete the rest.`;

export function errorsPage(): string {
  const rows = Object.entries(errorKinds).map(([kind, info]) => [
    code(kind),
    String(info.http),
    `${grpcNames[info.grpc] ?? ''} (${info.grpc})`,
    info.retryable ? 'yes' : 'no',
    info.title,
  ]);
  const head = ['kind', 'HTTP', 'gRPC', 'retryable', 'meaning'];
  const reasons = Object.entries(errorReasons).map(([reason, meaning]) => [code(reason), meaning]);
  return page('Errors', 'common/src/errors.ts', [
    intro,
    table(head, rows),
    '## Reasons',
    'Some errors also have a stable `reason`. Programs should use the kind, `reason` and `field`, and never the message. Later releases may add reasons.',
    table(['reason', 'meaning'], reasons),
  ]);
}

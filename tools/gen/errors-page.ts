// SPDX-License-Identifier: Apache-2.0
import { httpProblems, problemType, statusOf } from '@shortlink/api/problems.ts';
import type { ProblemKind } from '@shortlink/api/problems.ts';
import { defined } from '@shortlink/common/assert.ts';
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
gRPC trailers contain the kind (\`shortlink-error-kind\`), the reason (\`shortlink-error-reason\`), the invalid field (\`shortlink-error-field\`), the percent-encoded code of a conflicting link (\`shortlink-link-code\`) and the maximum age of a stale read (\`shortlink-age-ms\`).

After \`timeout\` or \`internal\`, a write may or may not have been applied, so retry it with the same idempotency key. All other kinds mean that it was not applied.
The outcome is also unknown after a broken connection, which gRPC libraries report as \`UNAVAILABLE\`, and after a 502, 503 or 504 from a proxy.
The same holds for each message of a gRPC stream that has no response when the stream ends.

A request with several writes, such as an import, a purge or a SCIM change, returns \`timeout\` if an outage or a full disk interrupts it after the first one. Repeat it to complete the rest.`;

const spellings = `A kind has two spellings, such as \`not-found\` and \`notFound\`:

| Interface | Where to find the kind | Spelling |
| --- | --- | --- |
| HTTP | The problem's \`type\`, such as \`${problemType('notFound')}\` | The \`type\` column, after the last slash |
| TypeScript client | \`ShortlinkError.kind\` | The \`type\` column |
| gRPC | The trailer \`shortlink-error-kind\`, or \`Error.kind\` in a stream | The gRPC kind |
| Logs and metrics | \`kind\`, or \`outcome\` in the audit log | The \`type\` in camel case, like the gRPC kind |`;

const otherKinds = [
  [
    '`about:blank`',
    'The `type` and the client’s `kind` for the errors that the Durable Streams protocol defines, and for requests that are not valid HTTP. Use the status.',
  ],
  ['`rewound`', 'The client’s `kind`, with status 410, if a stream has lost messages that the consumer had read.'],
  ['Empty', 'The client’s `kind` for a response that did not come from a node, such as a proxy’s error page.'],
];

function kindRow(
  kind: ProblemKind,
  { title, retryable }: { readonly title: string; readonly retryable: boolean },
  grpc?: number,
): string[] {
  const type = problemType(kind);
  return [
    code(type.slice(type.lastIndexOf('/') + 1)),
    String(statusOf(kind)),
    ...(grpc === undefined ? ['', ''] : [code(kind), `${defined(grpcNames[grpc], `gRPC code ${grpc}`)} (${grpc})`]),
    retryable ? 'yes' : 'no',
    title,
  ];
}

export function errorsPage(): string {
  const rows = [
    ...Object.entries(errorKinds).map(([kind, info]) => kindRow(kind as ProblemKind, info, info.grpc)),
    ...Object.entries(httpProblems).map(([kind, info]) => kindRow(kind as ProblemKind, info)),
  ];
  const head = ['`type`', 'HTTP status', 'gRPC kind', 'gRPC status', 'retryable', 'meaning'];
  const reasons = Object.entries(errorReasons).map(([reason, meaning]) => [code(reason), meaning]);
  return page('Errors', 'common/src/errors.ts and api/src/problems.ts', [
    intro,
    '## Kinds',
    spellings,
    table(head, rows),
    'Programs can also see these values:',
    table(['value', 'meaning'], otherKinds),
    '## Reasons',
    'Some errors also have a stable `reason`, with the same spelling everywhere. Programs should use the kind, `reason` and `field`, and never the message. Later releases may add reasons.',
    table(['reason', 'meaning'], reasons),
  ]);
}

// SPDX-License-Identifier: Apache-2.0
// Messages may be reworded in any release, so code must branch on an error's kind, reason or field instead.
import { expect, test } from 'vitest';
import { isGenerated, isTest, readSource, sourceFiles } from './tree.ts';

/** The files that may match message text, and whose text it is. */
const exceptions: Readonly<Record<string, string>> = {
  'client/src/errors.ts': 'Deno, whose connection errors have no code',
  'common/src/store-check-messages.ts': 'the messages that this file defines',
  'node/src/adapters/object-store/call-failure.ts': 'OpenSSL and the storage SDKs',
  'node/src/adapters/object-store/gcs-errors.ts': 'Google Cloud Storage and its SDK',
  'node/src/adapters/object-store/s3-errors.ts': 'S3 servers',
  'node/src/adapters/object-store/s3-failure.ts': 'OpenSSL',
  'node/src/adapters/object-store/s3-no-response.ts': 'the AWS SDK',
  'node/src/adapters/oidc/explain-failure.ts': 'identity providers',
  'node/src/adapters/peers/connection-failure.ts': 'grpc-js',
  'node/src/cli/client/grpc-access.ts': 'grpc-js',
  'node/src/cli/client/grpc-tls.ts': 'OpenSSL and grpc-js',
  'node/src/services/caches/caches.ts': 'the Redis protocol, whose errors start with a code',
  'operator/src/adapters/kube/rest-pod-access.ts': 'the WebSocket library',
  'operator/src/ports/kube-api.ts': 'Kubernetes',
  'operator/src/reconcile/observe/warnings.ts': 'Kubernetes',
};

const name = String.raw`(?:[mM]essage|[dD]etails?|[rR]eason|[pP]roblem|[fF]ailure|[eE]rror|[wW]arning|waitingFor|waitsFor)`;
const text = String.raw`${name}(?: \?\? '')?`;
const patterns = [
  new RegExp(
    String.raw`${text}\)?(?:\.toLowerCase\(\))?\s*\??\.(?:includes|startsWith|endsWith|indexOf|match|matchAll|search)\(`,
  ),
  new RegExp(String.raw`\.(?:test|exec)\(\s*[\w.?#(]*${text},?\s*\)`),
  /\b(?:message|detail|waitingFor|waitsFor) [!=]== ['"`][^'"`\n]* /,
  /switch \([\w.?]*\b(?:message|detail)\)/,
];

function matchesText(source: string): boolean {
  return patterns.some((pattern) => pattern.test(source));
}

test('only the listed files match message text', () => {
  const product = /^(?:api|client|common|console|importer|node|operator|proto)\/src\/.*\.tsx?$/;
  const files = sourceFiles().filter((path) => product.test(path) && !isGenerated(path) && !isTest(path));
  expect(files.filter((path) => matchesText(readSource(path))).toSorted()).toEqual(Object.keys(exceptions).toSorted());
});

test.each([
  [`error.message.includes('reach a quorum')`, true],
  [`report.waitingFor\n  .startsWith(notice)`, true],
  [`/itself/.test(result.message ?? '')`, true],
  [`/full/.exec(String(error))`, true],
  [`error.message === 'link not found'`, true],
  [`error.reason === 'noQuorum'`, false],
  [`typeof message === 'string' && ok`, false],
  [`/csv/.test(message.headers.accept)`, false],
])('%j matches message text: %s', (source, expected) => {
  expect(matchesText(source)).toBe(expected);
});

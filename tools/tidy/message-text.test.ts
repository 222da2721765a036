// SPDX-License-Identifier: Apache-2.0
// Messages may be reworded in any release, so code must branch on an error's kind, reason or field instead.
import { expect, test } from 'vitest';
import { isGenerated, isTest, readSource, sourceFiles } from './tree.ts';

/** The files that may match or edit message text, and whose text it is. */
const exceptions: Readonly<Record<string, string>> = {
  'client/src/errors.ts': 'Deno, whose connection errors have no code',
  'common/src/admin/store-check-messages.ts': 'the messages that this file defines',
  'console/src/link/status-field.tsx': 'only the field names of the API, which are stable',
  'console/src/state/owner-names.ts': 'only the IDs of people, which are stable',
  'console/src/people/merge-warnings.ts': 'only the IDs of people and keys, which are stable',
  'console/src/text/field-labels.ts': 'only the field names of the API, which are stable',
  'importer/src/run-import.ts': 'only the path in the field of the error',
  'node/src/adapters/object-store/azure-errors.ts': 'Azure and its SDK',
  'node/src/adapters/object-store/call-failure.ts': 'OpenSSL and the storage SDKs',
  'node/src/adapters/object-store/gcs-errors.ts': 'Google Cloud Storage and its SDK',
  'node/src/adapters/object-store/s3-errors.ts': 'S3 servers',
  'node/src/adapters/object-store/s3-failure.ts': 'OpenSSL',
  'node/src/adapters/object-store/s3-no-response.ts': 'the AWS SDK',
  'node/src/adapters/oidc/explain-failure.ts': 'identity providers',
  'node/src/adapters/peers/connection-failure.ts': 'grpc-js',
  'node/src/cli/client/grpc-access.ts': 'grpc-js',
  'node/src/cli/client/grpc-tls.ts': 'OpenSSL and grpc-js',
  'node/src/servers/resp/reply.ts': 'only line breaks, which would end an error of the Redis protocol',
  'node/src/services/data/caches/caches.ts': 'the Redis protocol, whose errors start with a code',
  'operator/src/adapters/kube/rest-pod-access.ts': 'the WebSocket library',
  'operator/src/ports/kube-api.ts': 'Kubernetes',
  'operator/src/reconcile/observe/warnings.ts': 'Kubernetes',
};

const name = String.raw`(?:[mM]essage|[dD]etails?|[rR]eason|[pP]roblem|[fF]ailure|[eE]rror|[wW]arning|[nN]otice|waitingFor|waitsFor)`;
const text = String.raw`(?<!args\.)${name}(?: \?\? '')?`;
const patterns = [
  new RegExp(
    String.raw`${text}\)?(?:\.toLowerCase\(\))?\s*\??\.(?:includes|startsWith|endsWith|indexOf|match|matchAll|search|replace|replaceAll)\(`,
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
  [`(error as Error).message.replace(/; confirm.*/, '')`, true],
  [`notice.replaceAll('pass --sheet', 'select')`, true],
  [`error.reason === 'noQuorum'`, false],
  [`args.message.includes('-')`, false],
  [`typeof message === 'string' && ok`, false],
  [`/csv/.test(message.headers.accept)`, false],
])('%j matches message text: %s', (source, expected) => {
  expect(matchesText(source)).toBe(expected);
});

test('the importer names no flag of the CLI, because the console shows its messages too', () => {
  const files = sourceFiles().filter((path) => path.startsWith('importer/src/') && !isTest(path));
  const advice = /^(?!\s*(?:\/\/|\/?\*)).*\b(?:pass|omit|check|add) --[a-z]/m;
  expect(files.filter((path) => advice.test(readSource(path)))).toEqual([]);
});

// SPDX-License-Identifier: Apache-2.0
// Anyone could publish `shortlink/node` on a public registry, so no manifest or command may pull that name. The tests of
// the charts and the operator check the pods that those create.
import { expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { readSource, sourceFiles } from './tree.ts';

const unpublished = /(?<![\w./@])shortlink\/(?:node|operator)(?![\w./-])/;
const files = sourceFiles().filter(
  (path) =>
    /\.(?:md|ya?ml)$/.test(path) &&
    !/\/(?:testdata|templates)\/|^compat\/\d/.test(path) &&
    unpublished.test(readSource(path)),
);

function documentsOf(path: string): readonly unknown[] {
  const text = readSource(path);
  const blocks = path.endsWith('.md')
    ? [...text.matchAll(/```yaml\n(.*?)```/gs)].map(([, block = '']) => block)
    : [text];
  return blocks.flatMap((block) => parseAllDocuments(block, { merge: true }).map((one) => one.toJS() as unknown));
}

/** Returns the containers and Compose services with such an image. */
function usersIn(value: unknown): readonly Readonly<Record<string, unknown>>[] {
  if (typeof value !== 'object' || value === null) return [];
  const fields = value as Readonly<Record<string, unknown>>;
  const isUser = typeof fields['image'] === 'string' && unpublished.test(fields['image']);
  return [...(isUser ? [fields] : []), ...Object.values(fields).flatMap(usersIn)];
}

it('no manifest pulls an unpublished image', () => {
  const policies = files.flatMap((path) =>
    documentsOf(path)
      .flatMap(usersIn)
      .map((user) => `${path}: ${String(user['imagePullPolicy'] ?? user['pull_policy'])}`),
  );
  expect(policies.length).toBeGreaterThanOrEqual(4);
  expect(policies.filter((line) => !/: never$/i.test(line))).toEqual([]);
});

it('no documented command pulls an unpublished image', () => {
  const commands = files
    .flatMap((path) => readSource(path).replaceAll('\\\n', ' ').split('\n'))
    .filter((line) => /\b(?:docker|podman|kubectl) (?:run|create|pull|debug) /.test(line) && unpublished.test(line));
  expect(commands).not.toEqual([]);
  expect(commands.filter((line) => !/--(?:image-)?pull(?:-policy)?[ =]never/i.test(line))).toEqual([]);
});

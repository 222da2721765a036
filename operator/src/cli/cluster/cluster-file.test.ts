// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { afterAll, expect, it } from 'vitest';
import { readClusterFile } from './cluster-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'cluster-file-'));
afterAll(() => rmSync(directory, { recursive: true }));

it.each(['kind: [', 'kind: *unknown', '['.repeat(100_000)])('reports a file that is not valid YAML: %.20s', (text) => {
  const path = join(directory, 'links.yaml');
  writeFileSync(path, text);
  expect(() => readClusterFile(path)).toThrow(CliError);
});

// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { root } from '../../tidy/tree.ts';

interface Finding {
  readonly path: string;
  readonly type: string;
  readonly message: string;
}

/** The exit code with which buf reports breaking changes. */
const foundExitCode = 100;

/**
 * Compares the protobuf files in `directory` with the released ones in `archive`, and returns the breaking changes. The
 * directory's buf.yaml defines the rules. The archive is stored because shallow clones and source tarballs
 * lack the release's commit.
 */
export function protobufDifferences(directory: string, archive: string): string[] {
  const args = ['breaking', directory, '--against', archive, '--error-format', 'json'];
  const { status, stdout, stderr } = spawnSync(join(root, 'node_modules', '.bin', 'buf'), args, { encoding: 'utf8' });
  if (status === 0) return [];
  if (status !== foundExitCode) throw new Error(`"buf breaking" exited with code ${status}: ${stderr}`);
  const findings = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Finding);
  return findings.map(({ path, type, message }) => [path.replace(/^.*?proto\//, ''), type, message].join(' > '));
}

// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { boundAddress } from './servers/shared/listen.ts';

const program = join(import.meta.dirname, 'cli', 'main.ts');
const listeners = ['redirect', 'api', 'grpc', 'peer', 'ops'].flatMap((name) => [`--${name}.address`, '127.0.0.1:0']);

let directory: string;
let taken: Server;
let takenAddress: string;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-main-'));
  writeFileSync(join(directory, 'text'), 'some text\n');
  taken = createServer().listen(0, '127.0.0.1');
  await once(taken, 'listening');
  takenAddress = `127.0.0.1:${boundAddress(taken).port}`;
});
afterAll(() => {
  taken.close();
  rmSync(directory, { recursive: true, force: true });
});

/** Runs a node until it exits. */
async function run(flags: readonly string[]): Promise<{ readonly code: unknown; readonly lines: readonly string[] }> {
  const data = join(directory, `data${flags.join('').replaceAll(/\W/g, '')}`);
  const given = new Set(flags);
  const usual = ['--node.name', 'a', '--cluster.initialNodes', 'a=127.0.0.1:8083', '--data.dir', data, ...listeners];
  const pairs = usual.flatMap((flag, i) => (i % 2 === 0 && !given.has(flag) ? [flag, usual[i + 1] ?? ''] : []));
  const argv = ['--disable-warning=ExperimentalWarning', program, 'node', ...pairs, ...flags];
  const child = spawn(process.execPath, argv, { stdio: ['ignore', 'ignore', 'pipe'] });
  const [output, [code]] = await Promise.all([text(child.stderr), once(child, 'exit')]);
  return { code, lines: output.trimEnd().split('\n') };
}

describe('a node that cannot start', { tags: ['slow'] }, () => {
  it.each([
    ['a file as its data directory', () => ['--data.dir', join(directory, 'text')], /cannot use data directory/],
    ['an invalid tokens file', () => ['--auth.tokensFile', join(directory, 'text')], /tokens file: line 1 must/],
    ['a directory as its fence file', () => ['--node.fenceFile', directory], /cannot read .*: EISDIR/],
    [
      'invalid certificates',
      () => ['caFile', 'certFile', 'keyFile'].flatMap((name) => [`--tls.peer.${name}`, join(directory, 'text')]),
      /are not a CA, a certificate and its key in PEM/,
    ],
    ['a redirect port that is in use', () => ['--redirect.address', takenAddress], /cannot listen on .*already in use/],
  ])('explains the failure in one sentence if it is given %s', async (_mistake, flags, sentence) => {
    expect(await run(flags())).toEqual({ code: 1, lines: [expect.stringMatching(sentence)] });
  });

  it('explains the failure in one sentence if its peer port is in use', { tags: ['slow'] }, async () => {
    const { code, lines } = await run(['--peer.address', takenAddress]);
    expect(code).toBe(1);
    // The gRPC library first logs its own line.
    expect(lines.at(-1)).toMatch(/^shortlink: cannot listen for other nodes on .*EADDRINUSE.*; stop the process/);
  });
});

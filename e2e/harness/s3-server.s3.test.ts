// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { S3ObjectStore } from '../../node/src/adapters/object-store/s3-store.ts';
import { startS3Server, whyNoS3Servers } from './s3-server.ts';
import type { S3ServerKind } from './s3-server.ts';

/** Puts a `setsid` on the PATH whose first call waits a second, as any program may on a busy machine. */
function delayFirstLaunch() {
  const folder = mkdtempSync(join(tmpdir(), 'slow-launch-'));
  const script = '#!/bin/sh\nrm "$0"\nsleep 1\nexec setsid "$@"\n';
  writeFileSync(join(folder, 'setsid'), script, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
}

describe.skipIf(whyNoS3Servers() !== undefined).each<S3ServerKind>(['versitygw', 'minio'])('%s', (kind) => {
  // The first start builds the server, which takes longer than a test may.
  beforeAll(async () => (await startS3Server(kind)).stop());

  it('starts although its process is slow to begin', async () => {
    delayFirstLaunch();
    const server = await startS3Server(kind);
    onTestFinished(async () => server.stop());
    const store = new S3ObjectStore(server.place('late'));
    expect(await store.put('a', new Uint8Array(1), { timeoutMs: 60_000 })).toBe('created');
    await store.close();
  });
});

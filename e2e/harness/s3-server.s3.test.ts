// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { startS3Server, whyNoS3Servers } from './s3-server.ts';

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

describe.skipIf(whyNoS3Servers() !== undefined)('an S3 server', () => {
  // The first start builds the server, which takes longer than a test may.
  beforeAll(async () => (await startS3Server('versitygw')).stop());

  it('starts although its process is slow to begin', async () => {
    delayFirstLaunch();
    const server = await startS3Server('versitygw');
    onTestFinished(async () => server.stop());
    expect((await fetch(`${server.place('').endpoint}/health`)).status).toBe(200);
  });
});

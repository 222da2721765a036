// SPDX-License-Identifier: Apache-2.0
import { expect, it, onTestFinished } from 'vitest';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

const call = { deadlineMs: Infinity };

it.each(['update --root-url https://example.org/', 'remove'])(
  'domain %s warns only if the Kubernetes operator will revert it',
  async (line) => {
    const api = await startApi();
    onTestFinished(async () => api.server.close());
    await api.domains.put({ name: 'manual.example', aliases: [] }, call);
    await api.domains.sync([{ name: 'git.example', aliases: [] }], () => undefined, call);
    const run = async (host: string) =>
      runCli(['domain', ...line.split(' '), host], { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
    expect(await run('git.example')).toMatchObject({ exitCode: 0, err: expect.stringContaining('spec.domains') });
    expect(await run('manual.example')).toMatchObject({ exitCode: 0, err: '' });
  },
);

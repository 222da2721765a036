// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { apiToken, startApi } from '../../servers/testing/api-fixture.ts';
import { runCli } from './fake-io.ts';

/** Starts an API server for the current test, with helpers that import and export through the CLI. */
export async function start(token = apiToken) {
  const api = await startApi();
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-import-'));
  onTestFinished(async () => {
    rmSync(directory, { recursive: true });
    await api.server.close();
    expect(api.errors).toEqual([]);
  });
  const cli = async (...args: string[]) => runCli(args, { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: token });
  const importText = async (text: string | Uint8Array, ...args: string[]) => {
    writeFileSync(join(directory, 'input'), text);
    return cli('import', join(directory, 'input'), ...args);
  };
  const report = async (text: string | Uint8Array, ...args: string[]) =>
    JSON.parse((await importText(text, '--output', 'json', ...args)).out) as Record<string, unknown>;
  const exported = async (format: string, ...args: string[]) => {
    await cli('export', '--format', format, ...args, '--out', join(directory, 'output'));
    return readFileSync(join(directory, 'output'), 'utf8');
  };
  const get = async (code: string) => api.request('GET', `/api/v1/links/${code}`);
  return { ...api, cli, input: join(directory, 'input'), importText, report, exported, get };
}

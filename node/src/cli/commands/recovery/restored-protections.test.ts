// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { expect, it, onTestFinished } from 'vitest';
import { sha256 } from '../../../adapters/system/sha256.ts';
import { loadConfig } from '../../../config/load.ts';
import type { Config } from '../../../config/options.ts';
import { encodeJson } from '../../../core/cluster/map-codec.ts';
import { dedup } from '../../../core/statemachine/testing/commands.ts';
import { ShardsClient } from '../../../engine/client/shards-client.ts';
import { namesIn } from '../../../engine/recovery/backup/testing/keys.ts';
import { backedUpCluster } from '../../../engine/recovery/restore/testing/backed-up-cluster.ts';
import { newRecordStore } from '../../../services/records/records.ts';
import { proposeCommand } from '../../../services/shared/propose-command.ts';
import { runCli } from '../../testing/fake-io.ts';

const call = { deadlineMs: Infinity };

/** Backs up a cluster with the given content into a directory, and returns a function that restores two nodes. */
async function backUp(content: 'an API key' | 'a user' | 'an event of a token' | 'an anonymous event' | 'no events') {
  const { chunks, backups } = await backedUpCluster();
  const node = defined(chunks.nodes[0], 'node');
  const shards = new ShardsClient({ ...node.context, engine: node.engine, coldTier: node.cold });
  const tools = { ...node.context, shards, sha256 };
  if (content === 'an API key' || content === 'a user') {
    const kind = content === 'a user' ? 'user' : 'apiKey';
    const records = newRecordStore<object>(tools, { kind, encode: encodeJson, decode: () => ({}) });
    await chunks.atRest(records.update('a', () => ({}), call));
  } else if (content !== 'no events') {
    const credential = content === 'an event of a token' ? 'admin-token' : 'anonymous';
    const event = { id: 'a'.repeat(32), type: 'admin.request', subject: 'POST /a', outcome: 'ok', credential } as const;
    await chunks.atRest(proposeCommand(shards, { type: 'appendEvent', dedup: dedup(), keepMs: 1e9, event }, call));
  }
  await chunks.atRest(node.backups.submit({ kind: 'create', backup: 'second' }, call));
  await chunks.until('the backup', () => namesIn(backups, 'backups/').length === 2);
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-protections-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [folder, bucket] of Object.entries({ backups, objects: chunks.bucket })) {
    for (const name of namesIn(bucket)) {
      const path = join(directory, folder, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, defined(bucket.get(name), name));
    }
  }
  const url = `file://${directory}/backups`;
  return async (...flags: readonly string[]) => {
    const data = mkdtempSync(join(directory, 'nodes-'));
    const source = flags.includes('--take-over')
      ? ['--from', `file://${directory}/objects`]
      : ['--from', url, '--backup', 'latest'];
    const result = await runCli(['cluster', 'rebuild', ...source, '--data', data, '--nodes', '2', ...flags]);
    const nodes = result.exitCode === 0 && !flags.includes('--dry-run') ? ['node0', 'node1'] : [];
    return { ...result, url, data, configs: nodes.map((name) => configIn(join(data, name))) };
  };
}

function configIn(directory: string): Config {
  const name = join(directory, 'config.yaml');
  const loaded = loadConfig({ argv: [], env: {}, file: { name, directory, text: readFileSync(name, 'utf8') } });
  if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
  return loaded.config;
}

it.each(['an API key', 'a user', 'an event of a token', 'no events'] as const)(
  'a cluster with %s is restored with an admin token, and continues its backups',
  async (content) => {
    const { configs, url, out, err } = await (await backUp(content))();
    const files = configs.map(({ auth }) => auth.adminTokenFile);
    const [token, ...others] = files.map((file) => readFileSync(file, 'utf8'));
    expect([token, ...others]).toEqual([expect.stringMatching(/^[\da-f]{64}\n$/), token]);
    expect(files.map((file) => statSync(file).mode & 0o777)).toEqual([0o600, 0o600]);
    expect(out).toContain(files[0]);
    expect(`${out}${err}`).not.toContain(token?.trim());
    expect(configs.map(({ backup }) => backup.url)).toEqual([url, url]);
    expect(err).not.toMatch(/no authentication|no backups/);
  },
);

it('the given options take precedence, and a copy does not write to the backup store of its source', async () => {
  const restore = await backUp('an API key');
  const { configs, data } = await restore('--copy', '--set', 'auth.tokensFile=/tokens');
  expect(configs[0]).toMatchObject({ auth: { adminTokenFile: '' }, backup: { url: '' } });
  expect(existsSync(join(data, 'node0', 'admin-token'))).toBe(false);
  expect((await restore('--set', 'backup.url=')).configs[0]?.backup.url).toBe('');
});

it('a restore from the object store stops until the user says where the backups continue', async () => {
  const restore = await backUp('no events');
  for (const flags of [['--dry-run'], []])
    expect(await restore('--take-over', ...flags)).toMatchObject({
      exitCode: 1,
      err: expect.stringContaining('an empty value for --set backup.url'),
    });
  expect(await restore('--take-over', '--dry-run', '--set', 'backup.url=')).toMatchObject({ exitCode: 0 });
  const { url } = await restore('--dry-run');
  const { configs } = await restore('--take-over', '--set', `backup.url=${url}`, '--set', 'auth.adminTokenFile=');
  expect(configs[0]).toMatchObject({ auth: { adminTokenFile: '' }, backup: { url } });
});

it('a cluster whose audit log shows that it had no authentication is restored without it', async () => {
  const { configs, err } = await (await backUp('an anonymous event'))();
  expect(configs[0]?.auth.adminTokenFile).toBe('');
  expect(err).toContain('no authentication');
});

// SPDX-License-Identifier: Apache-2.0
// Runs the commands of docs/links-in-messages.md in a shell, against a loopback node and receiver.
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { connect } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { expect, test } from 'vitest';
import { root, shortlink } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { userAgents } from '../harness/user-agents.ts';
import { eventually } from '../harness/wait.ts';
import { startReceiver } from '../harness/webhook-receiver.ts';

const guide = readFileSync(join(root, 'docs/links-in-messages.md'), 'utf8');
const [setUp = '', create = '', load = '', erase = ''] = [...guide.matchAll(/```sh\n(.*?)```/gs)].map(
  ([, block]) => block,
);
const adminToken = 'the-admin-token-of-the-guide-0123456789';
const dayMs = 86_400_000;

test(
  'the guide sends 2,000 links, receives clicks, loads a warehouse and erases a customer',
  { timeout: 170_000 },
  async ({ skip }) => {
    const missing = ['curl', 'jq', 'sqlite3'].find((name) => spawnSync(name, ['--version']).error !== undefined);
    if (missing !== undefined) return skip(`${missing} is required`);
    using folder = mkdtempDisposableSync(join(tmpdir(), 'shortlink-messages-'));
    writeFileSync(join(folder.path, 'token'), adminToken);
    const set = [
      `auth.adminTokenFile=${folder.path}/token`,
      'links.publicUrl=https://go.example',
      'webhooks.allowedNetworks=127.0.0.1',
    ];
    await using cluster = await TestCluster.start({ nodes: 1, set });
    using receiver = await startReceiver();
    const node = cluster.node(0);
    const { api } = connect({ nodes: [node.api], token: adminToken });
    const env = {
      ...process.env,
      PATH: `${dirname(shortlink)}:${process.env['PATH']}`,
      SHORTLINK_API: node.api,
      SHORTLINK_TOKEN: adminToken,
    };
    const shell = async (script: string): Promise<string> =>
      (await promisify(execFile)('bash', ['-euo', 'pipefail', '-c', script], { cwd: folder.path, env })).stdout.trim();

    const printed = await shell(`${setUp.replace(/https:\S+/, receiver.url)}echo "$SHORTLINK_TOKEN"`);
    receiver.secret = defined(/whsec_\S+/.exec(printed)?.[0], 'the secret');
    env.SHORTLINK_TOKEN = defined(printed.split('\n').at(-1), 'the token');

    const messages = await shell(`${create}cat messages.txt`);
    const urls = new Map(messages.split('\n').map((line) => line.split(' ') as [string, string]));
    expect(new Set(urls.values()).size).toBe(2000);
    expect(await shell(`${create}cat messages.txt`)).toBe(messages);
    const urlOf = (number: number): string => defined(urls.get(`appointment-${number}`), 'a short URL');
    const codeOf = (number: number): string => new URL(urlOf(number)).pathname.slice(1);
    expect(await shell(defined(/`(shortlink link get .*?)`/.exec(guide)?.[1], 'the lookup'))).toContain(codeOf(7));

    const visit = async (number: number, userAgent: string): Promise<number> =>
      (await fetch(`${node.redirect}/${codeOf(number)}`, { redirect: 'manual', headers: { 'user-agent': userAgent } }))
        .status;
    expect([await visit(9, 'WhatsApp/2.23.20.0'), await visit(7, userAgents.iPhone)]).toEqual([302, 302]);
    await eventually('the click', () => receiver.deliveries.length > 0, 60_000);
    expect(receiver.deliveries).toMatchObject([
      { type: 'link.clicked', data: { externalId: 'appointment-7', clicks: 1 } },
    ]);

    const visits = [1, 2].map((days) => ({ at: new Date(Date.now() - days * dayMs).toISOString(), count: 3 }));
    await api.updateLink({ code: codeOf(8), body: { externalId: '+15555550100' } });
    await api.importClicks({ body: { code: codeOf(8), visits } });
    const query = `sqlite3 warehouse.db 'SELECT externalId, kind, sum(count) FROM clicks GROUP BY 1, 2'`;
    expect(await shell(load + load + query)).toBe('+15555550100|click|3');

    await api.deleteLink({ code: codeOf(507) });
    await api.updateLink({ code: codeOf(1007), body: { expiresAt: new Date(Date.now() + 1000).toISOString() } });
    await eventually('the expiry', async () => (await visit(1007, userAgents.googlebot)) === 410);
    expect(await shell(erase)).toMatch(/^would purge 4 links.*purged 4 links/s);
    expect([await visit(1507, userAgents.iPhone), await visit(8, userAgents.googlebot)]).toEqual([410, 302]);
    const { events } = await api.listEvents({ code: codeOf(7), type: ['link.created', 'link.clicked', 'link.purged'] });
    expect(events.map(({ type }) => type)).toEqual(['link.created', 'link.purged']);
    expect(JSON.stringify(events)).not.toContain('appointment');
  },
);

test('the table of code lengths is right to two digits', () => {
  const units: Readonly<Record<string, number>> = {
    thousand: 1e3,
    million: 1e6,
    billion: 1e9,
    trillion: 1e12,
    quadrillion: 1e15,
    seconds: 1,
    minutes: 60,
    days: 86_400,
    years: 365.25 * 86_400,
  };
  const rows = [...guide.matchAll(/^\| (\d+)[^|]*\|(.*)\|$/gm)];
  expect(rows).toHaveLength(4);
  for (const [, length, cells = ''] of rows) {
    const codes = 36 ** Number(length);
    const exact = [codes, codes / 14_000, codes / 14_000 / 1000];
    for (const [i, cell] of cells.split('|').entries()) {
      const [figure, unit = ''] = cell.trim().split(' ');
      expect(Number(figure)).toBe(Number((defined(exact[i], 'a column') / (units[unit] ?? 1)).toPrecision(2)));
    }
  }
});

// SPDX-License-Identifier: Apache-2.0
// Runs every command of the guide for hosts, in order, on three machines in network namespaces.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { invitationIn } from '@shortlink/common/people/invitation-url.ts';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { installServer } from '../../tools/ci/s3-servers.ts';
import { buildBundledProgram } from '../harness/bundled-program.ts';
import { root } from '../harness/program.ts';
import { whyNoS3Servers } from '../harness/s3-server.ts';
import { eventually } from '../harness/wait.ts';
import { canCreateMachines, Workstation, workstationAddress } from './workstation.ts';

/** The guide allows both names and addresses. */
const machines = { 'node1.internal': '10.0.0.1', '10.0.0.2': '10.0.0.2', 'node3.internal': '10.0.0.3' };
const hosts = Object.keys(machines);
const api = 'https://node1.internal:8085/api/v1';
const curl = 'curl -sS --cacert pki/ca/ca.pem -H "X-Shortlink-Session: 1"';

const guide = readFileSync(join(root, 'docs/operations/hosts.md'), 'utf8');
const blocks = [...guide.matchAll(/^```sh\n(.*?)^```/gms)].map(([, block]) => defined(block, 'a block'));
let workstation: Workstation;

/** Runs the guide's next blocks, up to the one that contains `text`, and returns the output of that block. */
async function followUntil(text: string): Promise<string> {
  for (;;) {
    const block = defined(blocks.shift(), `a block with "${text}"`);
    const output = await workstation.run(block);
    if (block.includes(text)) return output;
  }
}

async function waitForOutput(script: string, text: string): Promise<void> {
  const prints = async (): Promise<boolean> => (await workstation.run(`${script} || true`)).includes(text);
  await eventually(`${script} to print ${text}`, prints, 120_000);
}

/** Waits until the cluster is healthy, with three nodes that vote in every shard. Returns the nodes' IDs. */
async function waitForRedundancy(): Promise<string[]> {
  let ids: string[] = [];
  const isRedundant = async (): Promise<boolean> => {
    const json = await workstation.run(`${curl} -H "Authorization: Bearer $SHORTLINK_TOKEN" ${api}/cluster`);
    const { nodes, shards, health } = JSON.parse(json) as {
      nodes: { id: string }[];
      shards: { replicas: { role: string }[] }[];
      health: { status: string };
    };
    ids = nodes.map(({ id }) => id);
    const voters = shards.map(({ replicas }) => replicas.filter(({ role }) => role === 'voter').length);
    return ids.length === 3 && voters.every((count) => count === 3) && health.status === 'healthy';
  };
  await eventually('a healthy cluster with three voters', isRedundant, 120_000);
  return ids;
}

async function statusOn(host: string, code: string): Promise<string> {
  return workstation.run(`curl -sS -o /dev/null -w '%{http_code}' http://${host}:8080/${code}`);
}

async function install(): Promise<void> {
  await followUntil('shortlink info');
  expect(await followUntil('link create')).toContain('Location: https://example.com/welcome');
  expect(await workstation.run(`${curl} -i ${api}/links`)).toContain(' 401 ');
  // Exit code 7 means that the connection was refused.
  expect(await workstation.run('curl -s http://node1.internal:8081 || echo $?')).toBe('7\n');

  const invitation = await followUntil('user invite');
  expect(invitation).toContain('https://api.example.com/console/');
  const body = JSON.stringify({ token: invitationIn(invitation)?.token, retryKey: crypto.randomUUID() });
  await workstation.run(`${curl} --fail-with-body -c cookies --json '${body}' ${api}/session:accept`);
  expect(await workstation.run(`${curl} -b cookies ${api}/session`)).toContain('"role":"admin"');
  await followUntil('backup create');
}

async function replaceMachine(): Promise<void> {
  const before = await waitForRedundancy();
  await followUntil('systemctl disable');
  await workstation.run('new-machine node3.internal 10.0.0.3');
  await workstation.run('shortlink link create https://example.com/later --code later');
  await followUntil('install_node');
  expect(await statusOn('node3.internal', 'later')).toBe('302');
  expect((await waitForRedundancy()).filter((id) => !before.includes(id))).toHaveLength(1);
}

async function restore(): Promise<void> {
  await followUntil('rebuild-volume');
  await waitForRedundancy();
  for (const host of hosts) {
    expect(await statusOn(host, 'hello')).toBe('302');
    expect(await statusOn(host, 'later')).toBe('410');
  }
  expect(await workstation.run(`${curl} -b cookies ${api}/session`)).toContain('"role":"admin"');
}

async function renewExpiredCertificate(): Promise<void> {
  await workstation.run(
    'shortlink certificate issue node3.internal --dir pki --valid-for 1s; copy_files node3.internal',
  );
  await waitForOutput('shortlink info', 'CertificateInvalid on node3.internal');
  await workstation.run('ssh root@node3.internal "systemctl stop shortlink && systemctl start shortlink"');
  const cause = 'the certificate in tls.peer.certFile expired at';
  await waitForOutput('curl -s http://node3.internal:9090/readyz', cause);
  const localInfo = '/opt/shortlink/bin/shortlink info --api http://127.0.0.1:8081 --token "$SHORTLINK_TOKEN"';
  await waitForOutput(`ssh root@node3.internal ${localInfo}`, cause);
  expect(workstation.journals.join('')).toContain(`health problem: ${cause}`);

  await followUntil('certificate renew');
  await waitForRedundancy();
  await workstation.run('shortlink ping');
}

describe.skipIf(!canCreateMachines() || whyNoS3Servers() !== undefined)(
  'the guide for hosts (needs root and Go)',
  () => {
    beforeAll(async () => {
      workstation = new Workstation();
      buildBundledProgram(join(workstation.directory, 'package'));
      await workstation.createMachines(machines);
      await followUntil('s3_secret=');
      await workstation.run(`
      hosts=(${hosts.join(' ')})
      s3_endpoint=http://${workstationAddress}:9000
      tar -cf "$archive" package
      mkdir -p buckets/links-data buckets/links-backups work
      ROOT_ACCESS_KEY=$s3_key_id ROOT_SECRET_KEY=$s3_secret '${await installServer('versitygw')}' \\
        --port ${workstationAddress}:9000 --region "$s3_region" --quiet posix ~/buckets > s3.log 2>&1 &
      cd work`);
    });
    afterAll(async () => workstation.remove());

    test('leads to a cluster that survives a lost machine, a restore and an expired certificate', async () => {
      try {
        await install();
        await replaceMachine();
        await restore();
        await renewExpiredCertificate();
      } catch (cause) {
        const logs = workstation.journals.map((journal) => journal.slice(-3000));
        throw new Error(`the guide failed; the nodes' logs end with:\n${logs.join('\n')}`, { cause });
      }
      expect(workstation.journals.join('').match(/.*"level":\d.*/g)).toBeNull();
      expect(blocks).toEqual([]);
    });
  },
);

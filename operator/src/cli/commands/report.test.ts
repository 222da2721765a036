// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { resources } from '../../desired/resources.ts';
import { KubeError } from '../../ports/kube-api.ts';
import { apiKeys } from '../../reconcile/kube/watched.ts';
import { Scene } from '../../reconcile/testing/scene.ts';
import { PluginRig, withoutPermissions } from '../testing/plugin-rig.ts';

const never = new AbortController().signal;
const namespace = 'default';
const events = { apiVersion: 'v1', kind: 'Event', plural: 'events', namespaced: true };

/**
 * Secrets that must not appear in a report. The first four are in Secret objects; the others can be recognized only by
 * their format or location.
 */
const seeds = {
  s3Id: 'seed-s3-key-id',
  s3Key: 'seed/s3+secret&key',
  ownToken: 'seed-token-of-sidecar',
  registry: 'seed-registry-password',
  variable: 'seed-value-of-a-variable',
  flag: 'seed-password-in-a-flag',
  bearer: 'seed-bearer-of-somebody',
  user: 'seed-user-of-an-url',
  apiKey: `slk_${'1'.repeat(16)}_${'5eed'.repeat(16)}`,
} as const;

const directory = mkdtempSync(join(tmpdir(), 'report-test-'));
afterAll(() => rmSync(directory, { recursive: true }));

const scene = new Scene();
const rig = new PluginRig(scene);
let adminToken = '';

async function secret(name: string, data: Readonly<Record<string, string>>): Promise<void> {
  const encoded = Object.fromEntries(
    Object.entries(data).map(([key, value]) => [key, Buffer.from(value).toString('base64')]),
  );
  const object = { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace }, ...{ data: encoded } };
  await scene.kubectl.create(resources.secret, object, never);
}

/** Returns all known secrets, each in every encoding in which it might appear in a log. */
function encodedSecrets(): string {
  const known = [adminToken, seeds.s3Id, seeds.s3Key, seeds.ownToken, seeds.registry];
  return known.flatMap((one) => [one, Buffer.from(one).toString('base64'), encodeURIComponent(one)]).join(' ');
}

beforeAll(async () => {
  await secret('s3', { AWS_ACCESS_KEY_ID: seeds.s3Id, AWS_SECRET_ACCESS_KEY: seeds.s3Key });
  await secret('sidecar', { anything: seeds.ownToken });
  await secret('registry', { '.dockerconfigjson': JSON.stringify({ auths: { r: { password: seeds.registry } } }) });
  const sidecar = {
    name: 'sidecar',
    image: 'sidecar',
    args: [`--db-password=${seeds.flag}`, `https://${seeds.user}:x@host/`],
    env: [{ name: 'HARMLESS', value: seeds.variable }],
    envFrom: [{ secretRef: { name: 'sidecar' } }],
  };
  for (const cluster of ['links', 'other']) {
    const metadata = { name: `of-${cluster}`, namespace, annotations: { pasted: seeds.apiKey } };
    const spec = { clusterRef: { name: cluster }, role: 'member' };
    await scene.kubectl.create(
      apiKeys,
      { apiVersion: apiKeys.apiVersion, kind: apiKeys.kind, metadata, ...{ spec } },
      never,
    );
  }
  await scene.want({
    keyResources: { namespaces: [{ name: namespace, roles: ['member'] }] },
    objectStore: { url: 's3://bucket/p', credentialsSecretRef: { name: 's3' } },
    imagePullSecrets: [{ name: 'registry' }],
    podTemplate: { metadata: {}, spec: { containers: [sidecar] } },
  });
  await scene.settle();
  const token = await scene.kubectl.get(resources.secret, { namespace, name: 'links-admin-token' }, never);
  const found = token as { readonly stringData?: { token: string }; readonly data?: { token: string } } | undefined;
  adminToken = found?.stringData?.token ?? Buffer.from(found?.data?.token ?? '', 'base64').toString('utf8');
  const note = `${encodedSecrets()} Authorization: Bearer ${seeds.bearer}`;
  // Also put secrets on the cluster object: in an annotation and in kubectl's last-applied configuration.
  await scene.want(
    {},
    { note, 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ spec: { sidecar } }) },
  );
  await scene.settle();
  const about = { involvedObject: { kind: 'Pod', name: 'links-0', namespace }, message: note, reason: 'Seeded' };
  await scene.kubectl.create(
    events,
    { apiVersion: 'v1', kind: 'Event', metadata: { name: 'e', namespace }, ...about },
    never,
  );
  for (const pod of ['links-0', 'links-1', 'links-2'])
    rig.pods.lines.set(pod, [JSON.stringify({ level: 30, msg: note }), note]);
  const { clusterApi } = rig;
  rig.clusterApi = {
    report: async (address, signal) => ({ ...(await clusterApi.report(address, signal)), waitingFor: note }),
    uploads: async (...args) => clusterApi.uploads(...args),
    backups: async (...args) => clusterApi.backups(...args),
    queueBackupJob: async (...args) => clusterApi.queueBackupJob(...args),
    shards: async (...args) => clusterApi.shards(...args),
    reshard: async (...args) => clusterApi.reshard(...args),
    cancelResharding: async (...args) => clusterApi.cancelResharding(...args),
    syncDomains: async (...args) => clusterApi.syncDomains(...args),
    takeEpoch: async (...args) => clusterApi.takeEpoch(...args),
    command: async (...args) => clusterApi.command(...args),
  };
});

function expectNoSeed(text: string): void {
  const all = [adminToken, ...Object.values(seeds)];
  const spellings = all.flatMap((one) => [one, Buffer.from(one).toString('base64'), encodeURIComponent(one)]);
  expect(adminToken.length).toBeGreaterThan(30);
  expect(spellings.filter((one) => text.includes(one))).toEqual([]);
}

describe('report', () => {
  it('writes an archive of diagnostics in which every test secret is redacted', async () => {
    const file = join(directory, 'report.tar.gz');
    const result = await rig.run(`report links -f ${file} -o json`);
    expect(result.exitCode).toBe(0);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    const names = execFileSync('tar', ['-tzf', file], { encoding: 'utf8' }).trim().split('\n');
    expect(names).toEqual((JSON.parse(result.out) as { readonly entries: string[] }).entries);
    const wanted = [
      'README.txt',
      'cluster.yaml',
      'status.txt',
      'plan.txt',
      'events.yaml',
      'secrets.yaml',
      'machines.yaml',
    ];
    expect(names).toEqual(expect.arrayContaining([...wanted, 'nodes/links-2.yaml', 'logs/links-2.log']));
    expect(names).toContain('objects/statefulset-links.yaml');
    expect(names.filter((name) => name.startsWith('api-keys/'))).toEqual(['api-keys/default.of-links.yaml']);
    const text = execFileSync('tar', ['-xzOf', file], { encoding: 'utf8' });
    expectNoSeed(`${text}${result.out}${result.err}`);
    // The report must include the objects that held the secrets, or the check above would prove nothing.
    expect(text).toContain('reason: Seeded');
    expect(text).toContain('HARMLESS');
    expect(text.match(/\[removed\]/g)?.length).toBeGreaterThan(50);
  });

  it('if the path has no archive extension, writes a directory, and fails if it already exists', async () => {
    const path = join(directory, 'plain');
    expect((await rig.run(`report -f ${path}`)).exitCode).toBe(0);
    const secrets = readFileSync(join(path, 'secrets.yaml'), 'utf8');
    expect(secrets).toContain('AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY');
    expectNoSeed(secrets);
    expect(readFileSync(join(path, 'status.txt'), 'utf8')).toContain('default/links');
    expect(await rig.run(`report -f ${path}`)).toMatchObject({ exitCode: 4, err: expect.stringContaining('EEXIST') });
  });

  it('if the user cannot read Secrets, reports the missing permission and redacts by pattern instead', async () => {
    const eve = new PluginRig(scene);
    eve.pods.lines.set('links-0', [`password=${seeds.flag} Bearer ${seeds.bearer}`]);
    eve.kube = withoutPermissions(scene.kubectl, ['secrets', 'nodes'], (plural) => {
      return new KubeError(`${plural} is forbidden`, { status: 403, reason: 'Forbidden' });
    });
    const path = join(directory, 'eve');
    const { err } = await eve.run(`report -f ${path}`);
    expect(err).toContain('skipped: nodes: nodes is forbidden');
    expect(err).toContain('you do not have permission to read Secret s3');
    expect(readFileSync(join(path, 'README.txt'), 'utf8')).toContain(
      'its values were redacted only where they look like secrets',
    );
    const log = readFileSync(join(path, 'logs', 'links-0.log'), 'utf8');
    expect(log).toBe('password=[removed] Bearer [removed]\n');
  });
});

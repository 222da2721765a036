// SPDX-License-Identifier: Apache-2.0
// Generates valid values for the mutable fields of a ShortLinkCluster from the CRD's schema.
import { defined } from '@shortlink/common/assert.ts';
import { expect } from 'vitest';
import { loadConfig } from '../../../../node/src/config/load.ts';
import { SeededRandom } from '../../../testing/seeded-random.ts';
import { nodeOptionValues } from '../../crd/node-option-values.ts';
import { readCluster } from '../../crd/read-cluster.ts';
import { replicasOf } from '../../crd/replicas.ts';
import { isFields } from '../../crd/schema.ts';
import type { Fields, Schema } from '../../crd/schema.ts';
import { mergePod } from '../../desired/merge.ts';
import { isInFile, variablesOf } from '../../desired/node-options.ts';
import { resources } from '../../desired/resources.ts';
import { propagationMs } from '../../plan/certificate-renewal.ts';
import { isTrue } from '../kube/kube-views.ts';
import { clusters, storageClasses } from '../kube/watched.ts';
import { secretOf, shareAuthorities } from './given-certificates.ts';
import { crd } from './rollback-scene.ts';
import type { RollbackScene } from './rollback-scene.ts';
import { oneOf, wrongValue } from './wrong-values.ts';

const never = new AbortController().signal;
const specSchema = defined(crd.properties?.['spec'], 'the schema of the spec');
export const original: Fields = { replicas: 3, storage: { size: '1Gi' } };
/** The CRD accepts no change to these in a running cluster with one region. */
const fixed = /^(bootstrap|shards|regions?|links\.reuseDeadCodes)\b/;
/** These stop pods or the operator on purpose, and have tests of their own. */
const stopping = /^(suspend|paused|fencedNodes|drainedNodes)$/;
const givenSecret = 'given';
const objectStore = { url: 's3://first/links' };
const oidc = { issuer: 'https://id.example', clientId: 'links' };

/** The fields that the CRD or the nodes require together with those under a path. */
const requiredWith: Readonly<Record<string, Fields>> = {
  objectStore: { objectStore },
  backup: { objectStore, backup: { url: 's3://second/links' } },
  oidc: { api: { publicUrl: 'https://links.example' }, oidc },
  'oidc.clientSecretRef': { oidc: { clientSecretRef: { name: 'client' } } },
  'oidc.caSecretRef': { oidc: { caSecretRef: { name: 'ca' } } },
  'services.redirect': { services: { redirect: { type: 'LoadBalancer' } } },
  'services.api': { services: { api: { type: 'LoadBalancer' } } },
};

/** Values for the fields whose validity the schema does not describe. Fields below these paths are not generated. */
const examples: Readonly<Record<string, readonly unknown[]>> = {
  replicas: [4, 5],
  level: [12],
  'balancing.splitSize': ['4Gi'],
  'clicks.queueSize': ['16Mi'],
  'oidc.roles': [['admins=admin']],
  'redirect.logo': ['data:image/png;base64,iVBORw0KGgo='],
  'redirect.accentColor': ['#336699'],
  'tls.duration': ['1000h'],
  'limits.maxInflightSize': ['8Mi'],
  // Tests with a simulated cert-manager are in given-certificates.test.ts.
  tls: [{ mode: 'Secret', secretRef: { name: givenSecret } }],
  podTemplate: [{ metadata: { labels: { a: 'b' } } }, { spec: { containers: [{ name: 'node', workingDir: '/tmp' }] } }],
  'scheduling.nodeSelector': [{ 'kubernetes.io/os': 'linux' }],
  'scheduling.affinity': [{ nodeAffinity: {} }],
  'backup.schedule': ['@daily', '0 3 * * *'],
  'backup.timeZone': ['Europe/Berlin'],
  'chunks.uploadSchedule': ['@daily', '0 3 * * MON-FRI'],
  'chunks.uploadTimeZone': ['Europe/Berlin'],
  'links.blocklist': [{ volume: { configMap: { name: 'feeds' } }, file: 'hosts.txt' }],
  'redirect.countryDatabase': [{ volume: { configMap: { name: 'countries' } }, file: 'countries.mmdb' }],
};

function pathsOf({ properties }: Schema, path = ''): readonly string[] {
  if (properties === undefined || path in examples) return [path];
  return Object.entries(properties).flatMap(([name, schema]) =>
    pathsOf(schema, path === '' ? name : `${path}.${name}`),
  );
}

const paths = [...pathsOf(specSchema), 'tls.api', 'tls.duration', 'tls.renewBefore'].filter(
  (path) => !fixed.test(path) && !stopping.test(path),
);
/** The fields of one object change together, as far as the rules allow. */
export const groups = Map.groupBy(paths, (path) => path.replace(/\..+/, '.*'));

function withValue(fields: unknown, [name, ...rest]: readonly string[], value: unknown): unknown {
  if (name === undefined) return value;
  const parent = isFields(fields) ? fields : {};
  return { ...parent, [name]: withValue(parent[name], rest, value) };
}

/** The nodes check more than the CRD does, such as the syntax of addresses. */
function nodesAccept(spec: Fields): boolean {
  const read = readCluster({ apiVersion: clusters.apiVersion, kind: clusters.kind, metadata: { name: 'links' }, spec });
  if (!('cluster' in read)) return false;
  const options = nodeOptionValues(read.cluster);
  // Pods get the options outside the file as variables, which may be empty to select the default.
  const part = (ofFile: boolean): typeof options =>
    Object.fromEntries(Object.entries(options).filter(([name]) => isInFile(name, { options }) === ofFile));
  const text = JSON.stringify(part(true));
  const env = Object.fromEntries(variablesOf(part(false)).map(({ name, value }) => [name, value]));
  const loaded = loadConfig({ argv: [], env, file: { name: '', directory: '/', text } });
  return !('problems' in loaded) || loaded.problems.every(({ option }) => !(option in options));
}

/** Adds a value for the path to the change. Returns undefined if the CRD or the nodes accept none. */
async function withValidValue(
  world: RollbackScene,
  change: Fields,
  path: string,
  random: SeededRandom,
): Promise<Fields | undefined> {
  const names = path.split('.');
  const schema = names.reduce((parent, name) => defined(parent.properties?.[name], name), specSchema);
  const required = Object.entries(requiredWith).filter(([prefix]) => path.startsWith(`${prefix}.`));
  const base = required.reduce((spec, [, fields]) => mergePod(fields, spec), change);
  const choices = examples[path] ?? (/(\.n|ClassN)ame$/.test(path) ? [path.toLowerCase()] : undefined);
  const tried = new Set([undefined, JSON.stringify(schema.default)]);
  for (let attempt = 0; attempt < 60; attempt++) {
    const value = choices === undefined ? wrongValue(schema, undefined, random) : oneOf(random, choices);
    if (tried.has(JSON.stringify(value))) continue;
    tried.add(JSON.stringify(value));
    const next = withValue(base, names, value) as Fields;
    if ((await world.violationsOf(next)).length === 0 && nodesAccept(next)) return next;
  }
  return undefined;
}

/** Creates the Secret or storage class that the changed field names. */
async function createReferenced({ scene }: RollbackScene, path: string): Promise<void> {
  const name = path.toLowerCase();
  if (path === 'tls') await scene.kubectl.create(resources.secret, secretOf(scene, givenSecret), never);
  if (/secretRef\.name$/i.test(path)) await scene.secret(name);
  if (path !== 'storage.storageClassName') return;
  const { apiVersion, kind } = storageClasses;
  const storageClass = { apiVersion, kind, metadata: { name }, provisioner: 'double.test' };
  await scene.kubectl.create(storageClasses, storageClass, never);
}

export async function expectCompletion(world: RollbackScene, change: Fields, random: SeededRandom): Promise<void> {
  const { scene } = world;
  const before = (await scene.cluster()).spec.tls.secretRef?.name ?? 'links-nodes-tls';
  expect(await world.apply(change)).toEqual([]);
  await scene.rounds(random.int(8));
  if (random.int(2) === 0) scene.replaceOperator();
  const after = (await scene.cluster()).spec.tls.secretRef?.name ?? 'links-nodes-tls';
  if (after !== before) {
    await scene.rounds(3);
    await shareAuthorities(scene, [before, after]);
    // The operator keeps an old CA for a while.
    await scene.double.run(propagationMs, 60_000);
  }

  const history = JSON.stringify(change);
  const { spec, status } = await scene.settle(() => scene.nodes.model.assertQuorums(`during ${history}`));
  const types = ['Ready', 'Degraded', 'Reconciling', 'Stalled'];
  const active = types.filter((type) => isTrue(status?.conditions, type));
  expect(active, `the conditions after ${history}`).toEqual(['Ready']);
  expect(world.readyPods(), `the ready pods after ${history}`).toHaveLength(replicasOf({ spec, status }));
}

/** Returns the random numbers of one test. */
export function randomFor(group: string, seed: number): SeededRandom {
  return new SeededRandom(Buffer.from(group).reduce((sum, byte) => sum + byte, seed * 10_000));
}

/** Returns a valid change of as many pending fields as the rules allow at once, and removes those from `pending`. */
export async function nextChange(world: RollbackScene, pending: Set<string>, random: SeededRandom): Promise<Fields> {
  let change = original;
  for (const path of pending) {
    const next = await withValidValue(world, change, path, random);
    if (next === undefined) continue;
    change = next;
    pending.delete(path);
    await createReferenced(world, path);
  }
  expect(change, `a valid value for ${[...pending].join(', ')}; add one to the examples`).not.toBe(original);
  return change;
}

const [firstSeed = 1, lastSeed = firstSeed] = process.env['ROLLBACK_SEEDS']?.split('..').map(Number) ?? [];
const seeds = Array.from({ length: lastSeed - firstSeed + 1 }, (_, i) => firstSeed + i);

export const groupsAndSeeds = seeds.flatMap((seed) => [...groups.keys()].map((group) => [group, seed] as const));

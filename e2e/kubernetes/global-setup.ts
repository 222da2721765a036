// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { root } from '../harness/program.ts';
import type { Installed } from './contract/installed.ts';
import { objectStoreOfEnvironment, openExisting } from './providers/existing/existing-provider.ts';
import { docker, inspect } from './providers/kind/docker.ts';
import { KindCluster } from './providers/kind/kind-cluster.ts';
import type { Shape } from './providers/kind/kind-cluster.ts';
import { openKind } from './providers/kind/kind-provider.ts';
import { removeS3Container, startS3Container } from './providers/kind/s3-container.ts';
import { HelmOperator } from './providers/kubectl/helm-operator.ts';
import { run, runWithOutput } from './providers/kubectl/run.ts';

const reports = join(root, '.reports', 'kubernetes');
const buildTag = 'e2e';
const buildLimitMs = 30 * 60_000;
/**
 * A resource quota that is large enough for every scenario. With a quota in place, Kubernetes rejects pods that have no
 * resource requests.
 */
const quota = { pods: '10', 'requests.cpu': '2', 'requests.memory': '4Gi' } as const;
const programs = ['node', 'operator'] as const;

/**
 * Prepares a Kubernetes cluster, the images, the operator and an object store before the first scenario. The returned
 * function removes them after the last scenario, unless E2E_KEEP is set.
 */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const shape = project.name === 'kubernetes-plain' ? 'plain' : 'zones';
  // Clear old reports only for the `zones` scenarios. The `plain` scenarios run afterwards and add their reports to the
  // same directory.
  if (shape === 'zones') rmSync(reports, { recursive: true, force: true });
  const isKind = (process.env['E2E_PROVIDER'] ?? 'kind') === 'kind';
  const { installed, end: teardown } = isKind
    ? await setUpKind(shape)
    : { installed: await setUpExisting(), end: async () => {} };
  try {
    if (installed.namespace !== undefined) await makeNamespace(installed.namespace, installed.kubeconfig);
    await new HelmOperator({ ...installed, watchNamespace: installed.namespace }).install();
  } catch (error) {
    await teardown();
    throw error;
  }
  project.provide('kubernetes', installed);
  mkdirSync(reports, { recursive: true });
  writeFileSync(join(reports, 'versions.json'), JSON.stringify(await versionsOf(installed), undefined, 2));
  return teardown;
}

async function versionsOf(installed: Installed): Promise<Readonly<Record<string, string>>> {
  await using provider = installed.kindCluster === undefined ? openExisting(installed) : openKind(installed);
  const revision = (await run('git', ['rev-parse', '--short', 'HEAD']).catch(() => 'unknown')).trim();
  return {
    'this project': revision,
    images: installed.tag,
    'Node.js': process.version,
    ...(await provider.versions()),
  };
}

/**
 * Creates the shared namespace. It must exist before the operator is installed, because the chart creates Roles in it.
 */
async function makeNamespace(name: string, kubeconfig: string): Promise<void> {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  await run('kubectl', ['--kubeconfig', kubeconfig, 'apply', '--server-side', '-f', '-'], { input });
}

interface Setup {
  readonly installed: Installed;
  readonly end: () => Promise<void>;
}

async function setUpKind(shape: Shape): Promise<Setup> {
  const name = `${process.env['E2E_CLUSTER'] ?? 'shortlink-e2e'}${shape === 'plain' ? '-plain' : ''}`;
  const isKept = process.env['E2E_KEEP'] !== undefined;
  const found = await KindCluster.find(name);
  if (found !== undefined && !isKept)
    throw new Error(`kind cluster ${name} already exists; run kind delete cluster --name ${name}, or set E2E_KEEP=1`);
  const given = givenTags();
  const tags = given ?? (await buildImages());
  const cluster = found ?? (await KindCluster.create(name, shape));
  const teardown = async (): Promise<void> => {
    if (isKept) {
      cluster.forget();
      return;
    }
    await removeS3Container(name);
    await cluster.delete();
  };
  try {
    const needed = shape === 'plain' ? [tags.tag] : [tags.tag, tags.nextTag];
    if (given === undefined) await cluster.load(...needed.flatMap(imagesOf));
    const objectStore = await startS3Container(name);
    const { kubeconfig } = cluster;
    const namespace = process.env['E2E_NAMESPACE'];
    const installed = { ...tags, kubeconfig, kindCluster: name, namespace, ownCrd: found !== undefined, objectStore };
    return { installed: shape === 'plain' ? { ...installed, quota } : installed, end: teardown };
  } catch (error) {
    await teardown();
    throw error;
  }
}

/**
 * Prepares an existing Kubernetes cluster. E2E_LOAD is an optional command that loads an image onto the machines. The
 * image is passed as the command's last argument.
 */
async function setUpExisting(): Promise<Installed> {
  const kubeconfig = process.env['KUBECONFIG'];
  if (kubeconfig === undefined) throw new Error('E2E_PROVIDER=existing needs KUBECONFIG');
  const tags = givenTags() ?? (await buildImages());
  const load = process.env['E2E_LOAD'];
  if (load !== undefined) {
    for (const image of [...imagesOf(tags.tag), ...imagesOf(tags.nextTag)])
      await runWithOutput('sh', ['-c', `${load} "$1"`, 'sh', image], { limitMs: buildLimitMs });
  }
  return {
    ...tags,
    kubeconfig,
    namespace: process.env['E2E_NAMESPACE'],
    ownCrd: false,
    objectStore: objectStoreOfEnvironment(),
  };
}

interface Tags {
  readonly tag: string;
  readonly nextTag: string;
}

/** Returns the tags of the preloaded images, or undefined if E2E_TAG is not set. */
function givenTags(): Tags | undefined {
  const tag = process.env['E2E_TAG'];
  return tag === undefined ? undefined : { tag, nextTag: `${tag}-next` };
}

function imagesOf(tag: string): string[] {
  return programs.map((program) => `shortlink/${program}:${tag}`);
}

/**
 * Builds the images. Their tags contain part of the image IDs, so that Kubernetes notices when an image has changed.
 */
async function buildImages(): Promise<Tags> {
  await runWithOutput('make', ['images', `TAG=${buildTag}`], { limitMs: buildLimitMs });
  const ids = await Promise.all(imagesOf(buildTag).map(async (image) => inspect('image', image, '{{.Id}}')));
  const content = ids.map((id) => id?.replace('sha256:', '').slice(0, 6) ?? '').join('');
  const tags = { tag: `${buildTag}-${content}`, nextTag: `${buildTag}-${content}-next` };
  for (const program of programs) {
    for (const tag of Object.values(tags))
      await docker('tag', `shortlink/${program}:${buildTag}`, `shortlink/${program}:${tag}`);
  }
  return tags;
}

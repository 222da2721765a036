// SPDX-License-Identifier: Apache-2.0
import { stringify } from 'yaml';
import { isFields } from '../../crd/schema.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { clusterLabel, nodeContainer, selectorText } from '../../desired/names.ts';
import { resources } from '../../desired/resources.ts';
import type { KubeObject } from '../../ports/kube-api.ts';
import { keyOfObject, keyText } from '../../ports/resource-key.ts';
import type { PodObject } from '../../reconcile/kube/kube-views.ts';
import { apiKeys, claims, coreEvents, machines, pods, storageClasses } from '../../reconcile/kube/watched.ts';
import { nodeAddress } from '../../reconcile/observe/query-nodes.ts';
import { clusterKeyOf } from '../../reconcile/resources/resource-kind.ts';
import type { ClusterResource } from '../../reconcile/resources/resource-kind.ts';
import { statusText } from '../output/status-text.ts';
import { statusView } from '../output/status-view.ts';
import { planLive } from '../planning/live-plan.ts';
import { planJson, planText } from '../planning/plan-text.ts';
import type { Session } from '../session/session.ts';
import { readKnownSecrets } from './known-secrets.ts';
import { Redactor } from './redactor.ts';
import { TolerantReader } from './tolerant-reader.ts';

export interface Report {
  /** The redacted file contents, by path. */
  readonly files: ReadonlyMap<string, string>;
  /** The items that were omitted, and why. */
  readonly warnings: readonly string[];
}

/** The maximum number of characters to keep from the end of each container's log. */
const maxLogChars = 8 * 1024 * 1024;
const operatorSelector = 'app.kubernetes.io/name=shortlink-operator';

interface LogPlan {
  /** The number of recent lines to read from each container; 0 omits logs. */
  readonly lines: number;
  readonly operatorNamespace: string;
}

/**
 * Collects a cluster's objects, events, node reports and logs for a support bundle, with all Secret values redacted.
 * Unreadable items are skipped with a warning.
 */
export async function collectReport(
  session: Session,
  cluster: ShortLinkCluster,
  logs: LogPlan,
  signal: AbortSignal,
): Promise<Report> {
  const { name, namespace } = cluster.metadata;
  const reader = new TolerantReader(session, signal);
  const found: readonly PodObject[] = await reader.list(pods, namespace, selectorText(name));
  const known = await readKnownSecrets(session, cluster, found, signal);
  const redactor = new Redactor(known.values);
  const files = new Map<string, string>();
  const addObject = (path: string, value: unknown): void => {
    files.set(path, redactor.rendered(stringify(redactor.object(value))));
  };

  addObject('cluster.yaml', cluster);
  addObject(
    'secrets.yaml',
    known.inventory.map(({ name: secret, keys }) => ({ name: secret, keys: keys.join(' ') })),
  );
  files.set('status.txt', redactor.text(statusText(statusView(cluster, found))));
  const plan = await reader.read('plan', async () => planLive(session, cluster, signal));
  if (plan !== undefined)
    files.set('plan.txt', redactor.text(planText(planJson(`${namespace ?? ''}/${name}`, plan.plan, plan.warnings))));
  for (const pod of found) addObject(`objects/pod-${pod.metadata.name}.yaml`, pod);
  for (const resource of [claims, ...Object.values(resources)]) {
    if (resource === resources.secret) continue;
    for (const object of await reader.list(resource, namespace, `${clusterLabel}=${name}`))
      addObject(`objects/${resource.kind.toLowerCase()}-${object.metadata.name}.yaml`, object);
  }
  for (const key of await keyResources(reader, cluster))
    addObject(`api-keys/${key.metadata.namespace}.${key.metadata.name}.yaml`, key);
  addObject('machines.yaml', (await reader.list(machines, undefined)).map(machineView));
  addObject('storage-classes.yaml', await reader.list(storageClasses, undefined));
  addObject(
    'events.yaml',
    (await reader.list(coreEvents, namespace)).filter((event) => isAbout(event, cluster)),
  );
  const clusterApi = session.clusterApiOf(cluster, found, signal);
  for (const pod of found) {
    const address = nodeAddress(pod);
    if (address === undefined) continue;
    const report = await reader.read(`node ${pod.metadata.name}`, async () => clusterApi.report(address, signal));
    if (report !== undefined) addObject(`nodes/${pod.metadata.name}.yaml`, report);
  }
  for (const [path, text] of await collectLogs(reader, found, logs)) files.set(path, redactor.text(text));
  const all = [...known.warnings, ...reader.warnings].map((warning) => redactor.rendered(warning));
  return { files: new Map([['README.txt', readme(cluster, session, all)], ...files]), warnings: all };
}

/** Returns the cluster's ShortLinkAPIKeys in the namespaces that it allows. Their Secrets are not read. */
async function keyResources(reader: TolerantReader, cluster: ShortLinkCluster): Promise<readonly KubeObject[]> {
  const found: KubeObject[] = [];
  for (const { name } of cluster.spec.keyResources?.namespaces ?? []) found.push(...(await reader.list(apiKeys, name)));
  return found.filter((key) => keyText(clusterKeyOf(key as ClusterResource)) === keyText(keyOfObject(cluster)));
}

/** Returns the fields of a Kubernetes Node that affect pods and volumes. The full object has hundreds of lines. */
function machineView({ metadata, ...rest }: KubeObject): unknown {
  const status = 'status' in rest && isFields(rest.status) ? rest.status : {};
  const spec = 'spec' in rest && isFields(rest.spec) ? rest.spec : {};
  const { conditions, capacity, allocatable, nodeInfo } = status;
  const { taints, unschedulable } = spec;
  return {
    name: metadata.name,
    labels: metadata.labels,
    taints,
    unschedulable,
    conditions,
    capacity,
    allocatable,
    nodeInfo,
  };
}

function isAbout(event: KubeObject, { metadata: { name } }: ShortLinkCluster): boolean {
  const about = 'involvedObject' in event && isFields(event.involvedObject) ? event.involvedObject['name'] : undefined;
  return (
    typeof about === 'string' && (about === name || about.startsWith(`${name}-`) || about.startsWith(`data-${name}-`))
  );
}

function readme({ metadata }: ShortLinkCluster, { clock }: Session, warnings: readonly string[]): string {
  return [
    `ShortLinkCluster ${metadata.namespace ?? ''}/${metadata.name}, ${new Date(clock.nowMs()).toISOString()}`,
    '',
    'Created by kubectl shortlink report. Secret values, text that looks like a secret and the values of environment',
    'variables are redacted. Review the report before sharing it, because it may contain link URLs.',
    '',
    warnings.length === 0 ? 'Nothing is missing.' : 'Omissions and warnings:',
    ...warnings.map((warning) => `- ${warning}`),
    '',
  ].join('\n');
}

/** Collects the operator's and the nodes' logs for a report, including a node's log from before its last restart. */
async function collectLogs(
  reader: TolerantReader,
  nodes: readonly PodObject[],
  { lines, operatorNamespace }: LogPlan,
): Promise<readonly (readonly [string, string])[]> {
  const texts: (readonly [string, string])[] = [];
  if (lines === 0) return texts;
  const add = async ({ metadata }: KubeObject, container: string, previous: boolean): Promise<void> => {
    const { name, namespace } = metadata;
    const path = `logs/${name}${previous ? '.previous' : ''}.log`;
    const options = { container, follow: false, previous, tailLines: lines };
    const text = await reader.read(path, async () =>
      readAll(reader.session.pods.logs({ namespace, name }, options, reader.signal)),
    );
    if (text !== undefined) texts.push([path, text]);
  };
  for (const pod of nodes) {
    await add(pod, nodeContainer, false);
    const node = pod.status?.containerStatuses?.find(({ name }) => name === nodeContainer);
    if ((node?.restartCount ?? 0) > 0) await add(pod, nodeContainer, true);
  }
  for (const pod of await reader.list(pods, operatorNamespace, operatorSelector, 'the operator'))
    await add(pod, 'operator', false);
  return texts;
}

async function readAll(lines: AsyncIterable<string>): Promise<string> {
  const kept: string[] = [];
  let chars = 0;
  for await (const line of lines) {
    kept.push(line);
    chars += line.length + 1;
    while (chars > maxLogChars) chars -= (kept.shift()?.length ?? 0) + 1;
  }
  return kept.map((line) => `${line}\n`).join('');
}

// SPDX-License-Identifier: Apache-2.0
// The flags and the output that `shortlink cluster salvage` and `kubectl shortlink salvage` share.
import { bucketServiceOf, bucketUrlForms, checkObjectStoreUrl, secretNames } from '../admin/object-store-url.ts';
import { defined } from '../assert.ts';
import { CliError } from '../cli/exit-codes.ts';
import { renderTable } from '../cli/table.ts';
import type { OptionTable, RawValues } from '../config/options.ts';
import type { SalvageBucket } from './messages.ts';
import { linkRollbackWarning } from './rollback-warning.ts';
import type { SalvagedShard, SalvageReport } from './run-salvage.ts';

export const salvageFlags = {
  lost: {
    kind: 'list',
    default: [],
    maxItems: 256,
    unit: 'NODE,NODE',
    help: 'Names or IDs of the nodes whose data is permanently lost. Required.',
  },
  'dry-run': {
    kind: 'bool',
    default: false,
    help: 'Check the survivors and the destination, and show what would be kept, without changing the cluster.',
  },
  to: {
    kind: 'string',
    unit: 'URL',
    check: (text: string) =>
      bucketServiceOf(text) === undefined ? `not ${bucketUrlForms}` : checkObjectStoreUrl(text),
    help: `Bucket for the salvaged data, as ${bucketUrlForms}, if the cluster has no object store.`,
  },
  endpoint: { kind: 'string', unit: 'URL', help: 'Endpoint of --to. Leave unset for AWS, Google Cloud and Azure.' },
  region: { kind: 'string', help: 'Region of --to.' },
  'path-style': {
    kind: 'enum',
    values: ['auto', 'true', 'false'],
    default: 'auto',
    help: 'Use path-style URLs for --to. auto enables them if --endpoint is set.',
  },
} as const satisfies OptionTable;

export const moreLostArgument = {
  name: 'node',
  repeated: true,
  help: 'additional lost nodes; --lost A B is the same as --lost A,B',
} as const;

type Flags = RawValues<typeof salvageFlags>;

/** @throws CliError */
export function lostNodesOf({ lost }: Flags, more: readonly string[]): readonly string[] {
  if (lost.length === 0) throw new CliError('usage', '--lost is required: name the nodes whose data is gone');
  return [...lost, ...more];
}

/**
 * `variables` provides the credentials, such as `AWS_ACCESS_KEY_ID`. Only those of the bucket's service are used.
 * @throws CliError
 */
export function bucketOf(
  { to, endpoint, region, 'path-style': pathStyle }: Flags,
  variables: Readonly<Record<string, string | undefined>>,
): SalvageBucket | undefined {
  if (to === undefined) {
    if (endpoint === undefined && region === undefined) return undefined;
    throw new CliError('usage', '--endpoint and --region require --to');
  }
  const value = (name: string): string => variables[name]?.trim() ?? '';
  const service = defined(bucketServiceOf(to), 'the service of --to, which the flag has validated');
  return {
    url: to,
    endpoint: endpoint ?? '',
    region: region ?? '',
    pathStyle,
    accessKeyId: service === 's3' ? value('AWS_ACCESS_KEY_ID') : '',
    secretAccessKey: secretNames[service].map(value).find((text) => text !== '') ?? '',
    sessionToken: service === 's3' ? value('AWS_SESSION_TOKEN') : '',
  };
}

/** `nextStep` says how to restore the salvaged data. */
export function salvageText({ clusterId, dryRun, survivors, shards }: SalvageReport, nextStep: string): string {
  const names = survivors.map(({ name }) => name).join(', ');
  const rows = shards.map((shard) => [
    String(shard.shard),
    shard.source ?? 'none',
    String(shard.term),
    String(shard.index),
    shard.keptUntilMs === null || shard.keptUntilMs === 0 ? '-' : new Date(shard.keptUntilMs).toISOString(),
    missingText(shard),
  ]);
  const destinations = survivors.flatMap(({ name, url, divergedShards, storeWarning }) => [
    `${name} ${dryRun ? 'would write' : 'wrote'} its data to ${url}`,
    ...(storeWarning === undefined ? [] : [`${name}: warning: ${storeWarning}`]),
    ...divergedShards.map((shard) => `${name}: its replica of shard ${shard} has diverged and is not used`),
  ]);
  return [
    dryRun
      ? `dry run: cluster ${clusterId} can be salvaged from ${names}`
      : `cluster ${clusterId} was salvaged from ${names}`,
    renderTable(['shard', 'source', 'term', 'index', 'kept until', 'may be missing'], rows),
    ...(shards.every(({ isComplete }) => isComplete) ? [] : [linkRollbackWarning]),
    destinations.join('\n'),
    dryRun
      ? 'Without --dry-run, the survivors leave Raft permanently, and the cluster never accepts writes again. Counts and clicks that are still in their buffers are lost. If a lost node can still return, bring it back instead.'
      : nextStep,
  ].join('\n\n');
}

function missingText({ source, isComplete }: SalvagedShard): string {
  if (source === null) return 'ALL DATA';
  return isComplete ? 'nothing' : 'later writes';
}

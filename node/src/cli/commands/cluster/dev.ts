// SPDX-License-Identifier: Apache-2.0
import { checkObjectStoreUrl, objectStoreUrlForms } from '@shortlink/common/admin/object-store-url.ts';
import { command } from '@shortlink/common/cli/command.ts';
import type { Command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import type { OptionValue } from '@shortlink/common/config/option-values.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { containerMemory } from '../../../config/container-memory.ts';
import { findLogin } from '../../client/saved-login.ts';
import { devMaxNodes } from '../../dev/layout.ts';
import type { GivenOptions } from '../../dev/layout.ts';
import { withMemoryShares } from '../../dev/memory-share.ts';
import { existingNodes, planNodes, writeNode } from '../../dev/node-directories.ts';
import type { DevNode } from '../../dev/node-directories.ts';
import { readSettings } from '../../dev/read-settings.ts';
import { parseRegions } from '../../dev/regions-flag.ts';
import { withResp } from '../../dev/resp.ts';
import { runNodes } from '../../dev/run-nodes.ts';
import { settingsFlag } from '../../dev/settings-flag.ts';
import { startableNodes } from '../../dev/startable-nodes.ts';

const flags = {
  nodes: { kind: 'int', default: 3, min: 1, max: devMaxNodes, help: 'Number of nodes. Missing nodes are created.' },
  regions: {
    kind: 'string',
    unit: 'REGION:NODES,…',
    help: 'Regions and their numbers of nodes, instead of --nodes, as in eu:3,us:1. The first region is the home, and nodes are numbered in this order.',
  },
  'region-delay': {
    kind: 'durationMs',
    min: 0,
    max: 1000,
    help: 'Simulated round trip between regions, for new nodes. Up to 300 ms is supported.',
  },
  data: {
    kind: 'string',
    default: '.data/dev',
    path: true,
    help: 'Data directory, with a subdirectory for each node.',
  },
  'base-port': {
    kind: 'int',
    min: 1024,
    max: 65_035,
    help:
      'Base port. Node i uses these offsets: redirect +i, api +100+i, grpc +200+i, peer +300+i, ops +400+i, and ' +
      'live +500+i if free. Defaults to the existing nodes’ base port, or 7400.',
  },
  resp: {
    kind: 'bool',
    default: false,
    help: 'Serve Redis clients at base port +600+i, and create a cache as database 0.',
  },
  shards: { kind: 'int', min: 1, max: 1024, help: 'Number of shards in a new cluster.' },
  replicas: { kind: 'int', min: 1, max: 7, help: 'Number of replicas per shard in a new cluster.' },
  'object-store': {
    kind: 'string',
    unit: 'URL',
    check: checkObjectStoreUrl,
    help:
      `Object store for new nodes: ${objectStoreUrlForms}. Pass objectStore.* options with --set, and ` +
      'credentials in the environment. Defaults to the existing nodes’ object store, or ' +
      'DIR/objects.',
  },
  demo: {
    kind: 'bool',
    default: false,
    help: 'Add sample people, teams, domains and links, with two years of invented clicks and a few problems to fix.',
  },
  set: settingsFlag('Set an option on new nodes. Can be repeated.'),
} as const;

/** @param program the program that starts a node when run with the argument `node` */
export function devCommand(program: string): Command {
  return command({
    path: ['dev'],
    summary: 'Run a local development cluster, one process per node',
    details: [
      'Each node keeps its config.yaml, PID file, log and database in DIR/node<i>. Existing nodes start with ' +
        'their saved configuration; missing nodes are created with the same options and join the cluster. Prints ready once the cluster ' +
        'accepts writes, and runs until Ctrl-C or SIGTERM. The nodes divide a container’s memory limit equally.',
      'Killed nodes are not restarted, so that you can observe failover. Restart one with shortlink node --config ' +
        'DIR/node<i>/config.yaml. With --resp, add --resp.address 127.0.0.1:PORT, which is not saved. The complete ' +
        'command is printed when a node exits.',
    ],
    args: [],
    flags,
    run: async ({ flags: values, io }) => {
      if (findLogin(io.env) !== undefined)
        io.err(
          'shortlink: warning: other commands use your saved login; set SHORTLINK_API to use this cluster instead',
        );
      await runNodes(await nodesToRun(values, io), program, io, values);
    },
  });
}

const delayOption = 'peer.simulatedRoundTripMs';

type Values = RawValues<typeof flags>;

/**
 * Creates any missing nodes, and returns all nodes in the directory that are not already running.
 * @throws CliError
 */
async function nodesToRun(values: Values, io: Io): Promise<readonly DevNode[]> {
  const existing = existingNodes(values.data, io);
  const regions = regionsOf(values, existing);
  const missing = Array.from({ length: regions?.length ?? values.nodes }, (_, i) => i).filter(
    (index) => !existing.some((node) => node.index === index),
  );
  const settings = settingsOf(values, io);
  if (missing.length === 0 && settings.size > 0) {
    io.err(
      `shortlink: all nodes in ${values.data} already exist; ignoring --shards, --replicas, --object-store${settings.has(delayOption) ? ', --region-delay' : ''} and --set`,
    );
  }
  const plan = {
    data: values.data,
    indexes: missing,
    basePort: values['base-port'],
    settings,
    regions,
  };
  const planned = planNodes(existing, plan, io);
  const all = [...existing, ...planned].toSorted((a, b) => a.index - b.index);
  const nodes = withMemoryShares(values.resp ? all.map(withResp) : all, containerMemory());
  const startable = await startableNodes(nodes, io);
  if (existing.length === 0) await checkStoreIsUnused(planned[0]);
  for (const node of planned) writeNode(node);
  return startable;
}

/** Returns the region of each node. @throws CliError */
function regionsOf(values: Values, existing: readonly DevNode[]): readonly string[] | undefined {
  if (values.regions === undefined) {
    if (values['region-delay'] === undefined) return undefined;
    throw new CliError('usage', '--region-delay requires --regions');
  }
  const regions = parseRegions(values.regions);
  if (typeof regions === 'string') throw new CliError('usage', `--regions: ${regions}`);
  if (![flags.nodes.default, regions.length].includes(values.nodes))
    throw new CliError('usage', `--nodes is ${values.nodes}, but --regions has ${regions.length} nodes; omit --nodes`);
  for (const { index, name, config } of existing) {
    const actual = config.node.region === '' ? regions[0] : config.node.region;
    if ((regions[index] ?? actual) !== actual)
      throw new CliError(
        'conflict',
        `--regions puts ${name} in ${regions[index]}, but it exists in ${actual}; choose another directory with --data`,
      );
  }
  return regions;
}

/**
 * @throws CliError if the object store or backup store holds another cluster's data, because the nodes would then refuse to form a new
 * cluster
 */
async function checkStoreIsUnused(node: DevNode | undefined): Promise<void> {
  if (node === undefined) return;
  const { formationGuard } = await import('../../../threads/engine/formation-guard.ts');
  const reason = await formationGuard(node.config).rejectionReason();
  if (reason !== undefined) throw new CliError('conflict', reason.message);
}

/** @throws CliError */
function settingsOf(values: Values, io: Io): GivenOptions {
  const settings = new Map<string, OptionValue>(readSettings(values.set, io));
  if (values.shards !== undefined) settings.set('shards.initial', values.shards);
  if (values.replicas !== undefined) settings.set('shards.replicas', values.replicas);
  if (values['region-delay'] !== undefined) settings.set(delayOption, values['region-delay']);
  const url = values['object-store'];
  if (url !== undefined) settings.set('objectStore.url', url);
  return settings;
}

// SPDX-License-Identifier: Apache-2.0
import { writeFileSync } from 'node:fs';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { textOf } from '@shortlink/common/cli/json.ts';
import type { OptionValue } from '@shortlink/common/config/option-values.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { checkNodeName, checkReachableAddress } from '../../../config/addresses.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { readCluster } from '../../client/read-cluster.ts';
import { renderConfig } from '../../dev/layout.ts';
import type { GivenOptions } from '../../dev/layout.ts';
import { createNodes, existingNodes } from '../../dev/node-directories.ts';
import { readSettings } from '../../dev/read-settings.ts';
import { settingsFlag } from '../../dev/settings-flag.ts';
import { printResult } from '../../output/print-result.ts';

const flags = {
  data: {
    kind: 'string',
    path: true,
    help: 'Data directory of a shortlink dev cluster in which to create the node.',
  },
  name: {
    kind: 'string',
    check: checkNodeName,
    help: 'Name of a node on another machine. Its configuration is printed, or written to --file.',
  },
  'peer-address': {
    kind: 'string',
    unit: 'host:port',
    check: checkReachableAddress,
    help: 'Address that other nodes use to connect to the new node.',
  },
  file: { kind: 'string', path: true, help: 'File to write the configuration to. Must not already exist.' },
  'data-dir': { kind: 'string', default: 'data', help: 'data.dir for a node on another machine.' },
  set: settingsFlag('Set an option on the new node. Can be repeated.'),
  ...clientFlags,
} as const;

export const addNodeCommand = command({
  path: ['add-node'],
  summary: 'Generate the configuration for a new cluster node',
  details: [
    'The node joins when you start it with shortlink node --config FILE, and can then serve any request. It ' +
      'receives the replicas that shards are missing, and others if that evens out the load. Use shortlink info to see them.',
    'With --data, the node gets the next directory and ports of a shortlink dev cluster, and its options. Otherwise, specify ' +
      '--name and --peer-address; the join addresses are read from the cluster. Copy the other options, such as objectStore.*, from an existing node.',
  ],
  args: [],
  flags,
  run: async ({ flags: values, io }) => {
    const given = readSettings(values.set, io);
    if (values.data !== undefined) {
      addDevNode({ data: values.data, settings: given, output: values.output }, io);
      return;
    }
    const { name, 'peer-address': peer } = values;
    if (name === undefined || peer === undefined)
      throw new CliError('usage', 'specify either --data, or both --name and --peer-address');
    const api = apiOf(values);
    const cluster = await readCluster(api);
    if (api.token !== undefined && ![...given.keys()].some((option) => option.startsWith('auth.')))
      io.err('shortlink: warning: this configuration has no authentication; add the other nodes’ auth.* options');
    const members = cluster.nodes.flatMap((node) => textOf(node.addresses['peer']) ?? []);
    const text = renderConfig(
      new Map<string, OptionValue>([
        ['node.name', name],
        ['data.dir', values['data-dir']],
        ['peer.advertise', peer],
        ['cluster.join', members],
        ...given,
      ]),
    );
    if (values.file === undefined) io.out(text.trimEnd());
    else writeNew(values.file, text, io);
  },
});

function addDevNode(plan: { data: string; settings: GivenOptions; output: 'table' | 'json' }, io: Io): void {
  const existing = existingNodes(plan.data, io);
  const last = existing.at(-1);
  if (last === undefined) throw new CliError('usage', `no nodes found in ${plan.data}; run shortlink dev first`);
  const indexes = [last.index + 1];
  const created = createNodes(existing, { data: plan.data, indexes, basePort: undefined, settings: plan.settings }, io);
  for (const node of created) {
    const value = { name: node.name, config: node.configFile };
    printResult(io, plan.output, value, () => `start it: shortlink node --config ${shellWord(node.configFile)}`);
  }
}

function writeNew(file: string, text: string, io: Io): void {
  try {
    writeFileSync(file, text, { flag: 'wx' });
  } catch (cause) {
    throw new CliError('failed', `cannot write ${file}: ${cause instanceof Error ? cause.message : ''}`, {
      cause,
    });
  }
  io.out(`start it: shortlink node --config ${shellWord(file)}`);
}

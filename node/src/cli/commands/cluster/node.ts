// SPDX-License-Identifier: Apache-2.0
import type { Command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { commonOptions } from '../../../config/common-options.ts';
import { options } from '../../../config/options.ts';
import { openPeerPort } from '../../../config/peer-listener.ts';
import { withDevLive } from '../../dev/live-address.ts';
import { endWithLauncher } from '../../node-process/end-with-launcher.ts';
import { joinShutdown } from '../../node-process/joint-shutdown.ts';
import { restartWithMainHeap } from '../../node-process/main-heap.ts';
import { configFlag, readNodeFlags } from '../../node-process/node-config.ts';

const ownFlags = {
  config: configFlag,
  check: { kind: 'bool', default: false, help: 'Validate the configuration and exit.' },
} as const;

/**
 * Runs one storage node in the foreground. This command parses its flags itself, because it also accepts every node
 * option as a flag.
 */
export const nodeCommand: Command = {
  path: ['node'],
  summary: 'Run one storage node in the foreground',
  details: [
    'Flags override SHORTLINK_* environment variables, which override the configuration file. See ' +
      'docs/reference/configuration.md for all options. On SIGTERM, the node shuts down gracefully: it transfers ' +
      'leadership, completes pending requests and closes its database.',
  ],
  args: [],
  flags: { ...ownFlags, ...options },
  commonFlags: [...Object.keys(ownFlags), ...commonOptions],
  invoke: async (argv, io) => {
    // A process that restarts would otherwise print each warning twice.
    const pending: string[] = [];
    const { flags, config } = readNodeFlags(ownFlags, argv, { ...io, err: (line) => void pending.push(line) });
    // Other commands read a node's configuration too, but they do not listen for peers.
    const exposure = openPeerPort(config);
    if (exposure !== undefined) throw new CliError('usage', exposure);
    if (!flags.check) await restartWithMainHeap(config, flags.config, io.env);
    for (const line of pending) io.err(line);
    if (flags.check) {
      const { checkFiles } = await import('../../../check-files.ts');
      const { problems, warnings } = checkFiles(config);
      for (const warning of warnings) io.err(`shortlink: ${warning}`);
      if (problems.length > 0) throw new CliError('usage', problems.join('\n'));
      io.out('the configuration is valid');
      return;
    }
    const awaitPeers = joinShutdown();
    endWithLauncher(io);
    const { runNode } = await import('../../../main.ts');
    const live = await withDevLive(config, flags.config);
    if (live.warning !== undefined) io.err(`shortlink: ${live.warning}`);
    const missed = await runNode(live.config, awaitPeers);
    if (missed !== undefined)
      throw new CliError('failed', `the node stopped without a final checkpoint, so keep its volume: ${missed}`);
  },
};

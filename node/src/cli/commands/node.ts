// SPDX-License-Identifier: Apache-2.0
import type { Command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { options } from '../../config/options.ts';
import { withDevLive } from '../dev/live-address.ts';
import { endWithLauncher } from '../node-process/end-with-launcher.ts';
import { configFlag, readNodeFlags } from '../node-process/node-config.ts';

const ownFlags = {
  config: configFlag,
  check: { kind: 'bool', default: false, help: 'Only check whether the configuration is valid.' },
} as const;

/** Runs one storage node in the foreground. It parses its flags itself, since they include all options of a node. */
export const nodeCommand: Command = {
  path: ['node'],
  summary: 'Run one storage node in the foreground',
  details: [
    'Options are taken from flags, then from SHORTLINK_* variables, then from the file; docs/reference/configuration.md lists them with their defaults. On SIGTERM the node shuts down in order: it hands over its leaderships, answers open requests, and closes its store.',
  ],
  args: [],
  flags: { ...ownFlags, ...options },
  invoke: async (argv, io) => {
    const { flags, config } = readNodeFlags(ownFlags, argv, io);
    if (flags.check) {
      const { checkFiles } = await import('../../check-files.ts');
      const { problems, warnings } = checkFiles(config);
      for (const warning of warnings) io.err(`shortlink: ${warning}`);
      if (problems.length > 0) throw new CliError('usage', problems.join('\n'));
      io.out('the configuration is valid');
      return;
    }
    endWithLauncher(io);
    const { runNode } = await import('../../main.ts');
    const live = await withDevLive(config, flags.config);
    if (live.warning !== undefined) io.err(`shortlink: ${live.warning}`);
    await runNode(live.config);
  },
};

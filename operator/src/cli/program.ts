// SPDX-License-Identifier: Apache-2.0
import type { Program } from '@shortlink/common/cli/program-description.ts';
import { backupCommands } from './commands/backup.ts';
import { consoleCommand } from './commands/console.ts';
import { keepHistoryCommand } from './commands/keep-history.ts';
import { promoteCommand, transferCommand } from './commands/leaders.ts';
import { logsCommand } from './commands/logs.ts';
import { nodeListCommands } from './commands/node-lists.ts';
import { planCommand } from './commands/plan.ts';
import { reportCommand } from './commands/report.ts';
import { restartCommand } from './commands/restart.ts';
import { ringNodeCommands } from './commands/ring-nodes.ts';
import { ringCommand } from './commands/ring.ts';
import { salvageCommand } from './commands/salvage.ts';
import { shardCommands } from './commands/shard.ts';
import { statusCommand } from './commands/status.ts';
import { uploadCommand } from './commands/upload.ts';
import { version } from './output/version.ts';
import type { Connect } from './session/session.ts';

/**
 * Returns the `kubectl shortlink` plugin and its commands. Each command opens a `Session` with the user's kubeconfig.
 * Most commands read or update the ShortLinkCluster and leave the work to the operator; the others call the nodes
 * through port forwarding.
 */
export function pluginProgram(connect: Connect): Program {
  return {
    name: 'kubectl shortlink',
    version,
    headline: 'kubectl shortlink — manage ShortLinkClusters using your kubeconfig credentials.',
    commands: [
      statusCommand(connect),
      consoleCommand(connect),
      planCommand(connect),
      uploadCommand(connect),
      ...backupCommands(connect),
      keepHistoryCommand(connect),
      salvageCommand(connect),
      ...nodeListCommands(connect),
      restartCommand(connect),
      // These commands must precede `ring`, which would otherwise parse their second word, such as `hold`, as a cluster
      // name.
      ...ringNodeCommands(connect),
      ringCommand(connect),
      ...shardCommands(connect),
      promoteCommand(connect),
      transferCommand(connect),
      logsCommand(connect),
      reportCommand(connect),
    ],
  };
}

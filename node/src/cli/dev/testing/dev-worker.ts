// SPDX-License-Identifier: Apache-2.0
// Runs `shortlink dev` with stub nodes that only write their pid file and log their shutdown. This file is also the
// stub node's program.
import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ioOf } from '@shortlink/common/cli/io.ts';
import { runProgram } from '@shortlink/common/cli/run.ts';
import { devCommand } from '../../commands/cluster/dev.ts';
import { joinShutdown } from '../../node-process/joint-shutdown.ts';

const slowFlushMs = 200;

const argv = process.argv.slice(2);
if (argv[0] === 'node') {
  const directory = dirname(argv.at(-1) ?? '');
  const awaitPeers = joinShutdown();
  const stopped = new Promise((resolve) => process.once('SIGTERM', resolve));
  process.once('disconnect', () => process.exit());
  writeFileSync(join(directory, 'pid'), String(process.pid));
  await stopped;
  if (basename(directory) === 'node0') await sleep(slowFlushMs);
  appendFileSync(join(directory, '..', 'steps'), 'flush ');
  await awaitPeers();
  appendFileSync(join(directory, '..', 'steps'), 'exit ');
  if (!existsSync(join(directory, 'fails'))) process.exit();
  appendFileSync(process.stderr.fd, 'no final checkpoint\n');
  process.exit(1);
} else {
  const program = { name: 'shortlink', version: 'test', headline: '', commands: [devCommand(import.meta.filename)] };
  process.exitCode = await runProgram(program, argv, ioOf(process));
}

// SPDX-License-Identifier: Apache-2.0
// Disk faults: I/O errors, full disks and slow fsyncs.
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../harness/wait.ts';
import type { FileFault } from '../library/control.ts';
import type { Fault } from './fault.ts';
import { between, pickRandom, victimOf } from './fault.ts';

/** RocksDB's write-ahead log, SST files and manifest. */
const files = { log: '*.log', tables: '*.sst', manifest: 'MANIFEST-*' } as const;

/** The timeout is generous, because a restarted node may take a while to hit the fault on a busy machine. */
const hitTimeoutMs = 180_000;

function failing(error: 'EIO' | 'ENOSPC', name: keyof typeof files): Fault {
  return {
    name: `${error.toLowerCase()}-${name}`,
    inflict: async (stage) => {
      const victim = await victimOf(stage);
      const { control } = victim;
      const operation = pickRandom(['write', 'sync'] as const, stage.random);
      control.failFiles({ files: files[name], operations: [operation], error });
      await sleep(stage.lastsMs / 2);
      // A running node rarely writes SST files or a manifest, so force these writes with a restart.
      if (control.hits === 0) victim.crash();
      await sleep(stage.lastsMs / 2);
      await eventually('a file operation to fail', () => control.hits > 0, hitTimeoutMs);
      control.healFiles();
      return `${victim.name}, ${control.hits} failed ${operation} calls`;
    },
  };
}

const slowDisk: Fault = {
  name: 'slow-disk',
  inflict: async (stage) => {
    const victim = await victimOf(stage);
    const delayMs = between(20, 400, stage.random);
    const fault: FileFault = { files: '*', operations: ['sync'], delayMs };
    victim.control.failFiles(fault);
    await sleep(stage.lastsMs);
    victim.control.healFiles();
    return `${victim.name}, ${victim.control.hits} fsyncs delayed by ${delayMs} ms each`;
  },
};

/**
 * All disks acknowledge fsyncs without performing them, and then all machines lose power. No cluster can survive this
 * fault without data loss, so it is not in the regular list of faults. Its purpose is to verify that the checks detect
 * lost writes.
 */
export const lyingDisks: Fault = {
  name: 'lying-disks',
  inflict: async ({ cluster: { nodes } }, load) => {
    // Affect all files, because a flush would otherwise make the writes durable in an SST file.
    for (const { control } of nodes) control.failFiles({ files: '*', operations: ['sync'], error: 'none' });
    // A few writes may have been synced just before the fault began and acknowledged just afterwards. Wait for many
    // more writes, to guarantee that some acknowledged writes have not been synced.
    await load.awaitWrites(20);
    await Promise.all(nodes.map(async (node) => node.stop()));
    for (const { control, disk } of nodes) {
      control.healFiles();
      disk.cutPower(() => 0);
    }
    for (const node of nodes) node.start();
    return 'all nodes';
  },
};

export const diskFaults: readonly Fault[] = [
  ...(['EIO', 'ENOSPC'] as const).flatMap((error) =>
    (['log', 'tables', 'manifest'] as const).map((name) => failing(error, name)),
  ),
  slowDisk,
];

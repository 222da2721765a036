// SPDX-License-Identifier: Apache-2.0
// Disks that fail, are full, or are slow.
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../harness/wait.ts';
import type { FileFault } from '../library/control.ts';
import type { Fault } from './fault.ts';
import { between, drawn, victimOf } from './fault.ts';

/** The files of RocksDB: the write-ahead log, the tables, and the list of the tables. */
const files = { log: '*.log', tables: '*.sst', manifest: 'MANIFEST-*' } as const;

/** Generous, because a node that is started meets the fault only after a while on a busy machine. */
const meetsWithinMs = 180_000;

function failing(error: 'EIO' | 'ENOSPC', name: keyof typeof files): Fault {
  return {
    name: `${error.toLowerCase()}-${name}`,
    inflict: async (stage) => {
      const victim = await victimOf(stage);
      const { control } = victim;
      const operation = drawn(['write', 'sync'] as const, stage.random);
      control.failFiles({ files: files[name], operations: [operation], error });
      await sleep(stage.lastsMs / 2);
      // A start writes tables and a new manifest, which a running node does seldom.
      if (control.hits === 0) victim.crash();
      await sleep(stage.lastsMs / 2);
      await eventually('a call that fails', () => control.hits > 0, meetsWithinMs);
      control.mendFiles();
      return `${victim.name}, ${control.hits} times in ${operation}`;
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
    victim.control.mendFiles();
    return `${victim.name}, ${delayMs} ms more for each of ${victim.control.hits} fsyncs`;
  },
};

/**
 * Disks that say that they have synced and have not, until the power of all machines is cut. No cluster survives this, so it is
 * none of the faults that are tried: it shows that lost writes are noticed.
 */
export const lyingDisks: Fault = {
  name: 'lying-disks',
  inflict: async ({ cluster: { nodes } }, load) => {
    // All files, or a flush would bring the writes to safety in a table.
    for (const { control } of nodes) control.failFiles({ files: '*', operations: ['sync'], error: 'none' });
    // Far more than those that were synced before and are acknowledged only now.
    await load.awaitWrites(20);
    await Promise.all(nodes.map(async (node) => node.stop()));
    for (const { control, disk } of nodes) {
      control.mendFiles();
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

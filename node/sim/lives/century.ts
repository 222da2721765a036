// SPDX-License-Identifier: Apache-2.0
// Runs a cluster for a century without a restart, with writes in every quarter, and a sign-in and visits every year. The
// number of stored objects must level off, and memory may grow only by what the writes need.
import type { Life } from './life.ts';
import { dayMs, yearMs } from './time.ts';

interface Usage {
  /** The lowest counts within a decade, which do not depend on the timing of deletions. */
  readonly objects: number;
  readonly backupObjects: number;
  readonly chunkCopies: number;
  /** At the end of a decade. It includes the simulated disks and stores, and the model. */
  readonly memoryBytes: number;
}

const quartersPerDecade = 40;
const writesPerQuarter = 5;
/** Bounded caches are still filling during the first decades. */
const warmUpDecades = 3;
/** One leaked object in five years exceeds this. */
const extraObjectsMax = 12;
const bytesPerWriteMax = 1024;

/** `usedBytes` returns the memory that is in use after a full garbage collection, except for compiled code. */
export async function century(life: Life, usedBytes: () => number): Promise<void> {
  await life.begin();
  const early: Usage[] = [];
  for (let decade = 1; decade <= 10; decade++) {
    const usage = { ...(await runDecade(life)), memoryBytes: usedBytes() };
    life.note(`after ${10 * decade} years and ${life.users.model.codes.length} links: ${JSON.stringify(usage)}`);
    // The first decade still holds memory from loading the program.
    if (decade > 1 && decade <= warmUpDecades) early.push(usage);
    if (decade === 10) await life.checking('bounded growth', async () => checkGrowth(life, early, usage));
  }
}

async function runDecade(life: Life): Promise<Omit<Usage, 'memoryBytes'>> {
  const { cluster, users } = life;
  const lowest = { objects: Infinity, backupObjects: Infinity, chunkCopies: Infinity };
  for (let quarter = 0; quarter < quartersPerDecade; quarter++) {
    await users.write(cluster, writesPerQuarter);
    if (quarter % 4 === 0) await users.checkService(cluster);
    await cluster.pass(yearMs / 4, 31 * dayMs);
    lowest.objects = Math.min(lowest.objects, cluster.stores.objects.bucket.size);
    lowest.backupObjects = Math.min(lowest.backupObjects, cluster.stores.backups.bucket.size);
    const copies = cluster.machines.flatMap(({ files }) => [...files.files.keys()]);
    lowest.chunkCopies = Math.min(lowest.chunkCopies, copies.length);
  }
  await life.checkRecovery();
  return lowest;
}

function checkGrowth({ cluster }: Life, early: readonly Usage[], last: Usage): void {
  const writes = (10 - warmUpDecades) * quartersPerDecade * writesPerQuarter;
  for (const name of ['objects', 'backupObjects', 'chunkCopies', 'memoryBytes'] as const) {
    const before = Math.max(...early.map((usage) => usage[name]));
    // The model and the stores take about as much memory as another node.
    const allowed = name === 'memoryBytes' ? writes * bytesPerWriteMax * (cluster.nodes.length + 1) : extraObjectsMax;
    if (last[name] > before + allowed)
      throw new Error(`${name} grew from ${before} to ${last[name]}, by more than ${allowed}`);
  }
}

// SPDX-License-Identifier: Apache-2.0
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { FaultyCluster } from '../faults/cluster/faulty-cluster.ts';
import { saveEvidence } from '../faults/evidence.ts';
import { faults } from '../faults/kinds/all.ts';
import { lyingDisks } from '../faults/kinds/disks.ts';
import { KnownLinks } from '../faults/known-links.ts';
import { whyNoFaults } from '../faults/library/build.ts';
import { tryFault } from '../faults/trial.ts';

const lastsMs = 1000;
/**
 * This limit is longer than the timeouts inside each test, even on a busy machine. An inner timeout therefore fires
 * first, and its error names the condition that was not met.
 */
const limitMs = 600_000;

const why = whyNoFaults();
if (why !== undefined) process.stderr.write(`no faults are injected: ${why}\n`);

// `npm run -s faults` injects the same faults for longer and in random order.
describe.skipIf(why !== undefined)(
  'under each fault, three nodes stay linearizable, lose no writes and recover',
  () => {
    const known = new KnownLinks();
    let cluster: FaultyCluster;
    beforeAll(async () => void (cluster = await FaultyCluster.start(3)), limitMs);
    afterAll(async () => cluster[Symbol.asyncDispose](), limitMs);

    it.each(faults.map((fault, seed) => ({ fault, seed, name: fault.name })))(
      '$name',
      { timeout: limitMs },
      async ({ fault, seed }) => {
        const stage = { cluster, random: seededRandom(seed), lastsMs };
        const { trial, histories } = await tryFault(fault, stage, known);
        if (trial.problems.length > 0) saveEvidence(`.reports/faults/${fault.name}`, cluster, trial, histories);
        expect(trial.problems, trial.what).toEqual([]);
      },
    );
  },
);

// This fault can destroy a cluster, so the test has its own.
it.skipIf(why !== undefined)(
  'the checker detects lost writes if disks ignore fsync',
  { timeout: limitMs },
  async () => {
    await using cluster = await FaultyCluster.start(3);
    const stage = { cluster, random: seededRandom(0), lastsMs };
    const { trial, histories } = await tryFault(lyingDisks, stage, new KnownLinks());
    const [problems, lostWrite] = [trial.problems.join('\n'), /was acknowledged as|cannot be placed/];
    if (!lostWrite.test(problems)) saveEvidence(`.reports/faults/${lyingDisks.name}`, cluster, trial, histories);
    expect(problems).toMatch(lostWrite);
  },
);

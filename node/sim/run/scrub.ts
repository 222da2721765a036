// SPDX-License-Identifier: Apache-2.0
import { equalBytes } from '@shortlink/common/bytes.ts';
import type { ScrubFinding } from '../../src/ports/chunk-maintenance.ts';
import type { Violations } from '../checkers/violations.ts';
import type { SimRandom } from '../world/sim-random.ts';
import { scaledByChunks } from './chunk-profile.ts';
import type { Cluster } from './cluster.ts';

const second = 1_000_000;
/** The maximum time of a scrub, repairs included. */
const scrubUs = 300 * second;

/**
 * Corrupts a chunk in the object store, and checks that a scrub repairs it from a node's intact copy. A second scrub
 * must find no damage.
 */
export async function scrubEverything(cluster: Cluster, violations: Violations, random: SimRandom): Promise<void> {
  const damaged = damageOne(cluster, random);
  if (damaged === undefined) return;
  cluster.world.note('damaged object', damaged);
  const found = await scrub(cluster, random, true);
  if (typeof found === 'string') return violations.add('scrub', found);
  const finding = found.find(({ name }) => name === damaged);
  if (finding === undefined && cluster.chunks.isReferred(damaged))
    return violations.add('scrub', `${damaged} is damaged, but the scrub did not detect it`);
  if (finding?.repair !== undefined && finding.repair !== 'repaired')
    return violations.add('scrub', `${damaged} has an intact copy, but its repair returned: ${finding.repair}`);
  const rest = await scrub(cluster, random, false);
  if (typeof rest === 'string') return violations.add('scrub', rest);
  for (const { name, problem, detail } of rest)
    if (problem !== 'extra') violations.add('scrub', `${name} is still ${problem} after the repair: ${detail}`);
}

/**
 * Changes a byte of a chunk in the bucket. Returns the chunk's name, or undefined if no chunk has an intact copy on a
 * node.
 */
function damageOne(cluster: Cluster, random: SimRandom): string | undefined {
  const { bucket, chunks, live } = cluster;
  const repairable = chunks.members().filter(({ object, holders }) =>
    live.some(({ lastNodeId, copies }) => {
      const [copy, stored] = [copies.files.get(object.name), bucket.get(object.name)];
      const isHolder = lastNodeId !== undefined && holders.includes(lastNodeId);
      return isHolder && copy !== undefined && stored !== undefined && equalBytes(copy, stored);
    }),
  );
  if (repairable.length === 0) return undefined;
  const { name, sizeBytes } = random.pick(repairable).object;
  bucket.corrupt(name, random.int(sizeBytes));
  return name;
}

/** Runs a scrub on a random node. Returns the findings, or an error message if the scrub did not complete. */
async function scrub(cluster: Cluster, random: SimRandom, repair: boolean): Promise<readonly ScrubFinding[] | string> {
  const { world } = cluster;
  const node = random.pick(cluster.live);
  const maintenance = node.process?.maintenance;
  if (maintenance === undefined) return `${node.name} has no chunk driver`;
  await maintenance.start({ kind: 'scrub', repair });
  const limitUs = scaledByChunks(scrubUs, cluster.chunks.members());
  for (const untilUs = world.nowUs + limitUs; world.nowUs < untilUs;) {
    await world.sleep(second);
    const state = (await maintenance.job())?.state;
    if (state?.kind === 'failed') return `a scrub on ${node.name} failed: ${state.message}`;
    if (state?.kind !== 'done' || state.report.kind !== 'scrub') continue;
    return state.report.shards.flatMap(({ findings }) => findings);
  }
  return `a scrub on ${node.name} did not finish within ${Math.round(limitUs / second)} simulated seconds`;
}

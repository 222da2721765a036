// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { shardOf } from '../../src/core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../src/core/cluster/cluster-map.ts';
import type { Violations } from '../checkers/violations.ts';
import type { Gateway } from '../process/gateway.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { Cluster } from './cluster.ts';

const second = 1_000_000;
/** The maximum time until a healed cluster accepts every kind of request again. */
const acceptanceUs = 60 * second;
const firstLetters = Array.from({ length: 36 }, (_, digit) => digit.toString(36));

/** One kind of request. The steps run in order, because each may depend on the result of an earlier step. */
type Step = readonly [what: string, run: (gateway: Gateway, code: string) => Promise<unknown>];

const steps: readonly Step[] = [
  ['creating a link', async (gateway, code) => gateway.create({ url: urlOf(code, 1), code }, `${code} 1`)],
  ['updating a link', async (gateway, code) => gateway.updateLink(code, urlOf(code, 2), `${code} 2`)],
  ['reading a link', async (gateway, code) => gateway.destinationOf(code)],
  ['following a link', async (gateway, code) => gateway.destinationOf(code)],
  ['deleting a link', async (gateway, code) => gateway.deleteLink(code, `${code} 3`)],
  [
    'writing a key',
    async (gateway, code) =>
      gateway.putKey(utf8(code), utf8(code), { idempotencyKey: `${code} 4`, ifRevision: undefined }),
  ],
  ['reading a key', async (gateway, code) => gateway.getKey(utf8(code))],
];

/**
 * Checks that, soon after the faults are healed, every node accepts every kind of request for every shard. Without this
 * check, a cluster that keeps its data but rejects writes forever would pass.
 */
export async function acceptEverything(cluster: Cluster, violations: Violations): Promise<void> {
  const { world } = cluster;
  const untilUs = world.nowUs + acceptanceUs;
  const map = cluster.newestMap();
  if (map === undefined) return;
  const members = cluster.live.filter(({ lastNodeId }) => map.nodes.some(({ id }) => id === lastNodeId));
  const accept = async (node: SimNode): Promise<void> => {
    for (let attempt = 1; ; attempt++) {
      const rejection = await rejectionOf(cluster.gatewayOf(node), codesOfAllShards(map, `-${node.name}-${attempt}`));
      if (rejection === undefined) return;
      if (world.nowUs > untilUs) {
        violations.add('liveness', `after the faults were healed, ${node.name} still rejects ${rejection}`);
        return;
      }
      await world.sleep(second);
    }
  };
  await Promise.all(members.map(accept));
}

/** Returns one new code in the range of each shard. */
function codesOfAllShards(map: ClusterMap, rest: string): readonly string[] {
  const codes = new Map<ShardId, string>();
  for (const letter of firstLetters) {
    const code = letter + rest;
    const shard = shardOf(map, utf8(code));
    if (shard !== undefined) codes.set(shard.id, code);
  }
  return [...codes.values()];
}

/** Returns the first rejected request and its error, or undefined if all were accepted. */
async function rejectionOf(gateway: Gateway | undefined, codes: readonly string[]): Promise<string | undefined> {
  if (gateway === undefined) return 'all requests: the node is down';
  for (const code of codes) {
    for (const [what, run] of steps) {
      const response = gateway.arrival().then(async () => run(gateway, code));
      const rejection = await Promise.race([
        response.then(
          () => undefined,
          (error: unknown) => `${what} (${code}): ${String(error)}`,
        ),
        gateway.death.then(() => `${what}: the node crashed`),
      ]);
      if (rejection !== undefined) return rejection;
    }
  }
  return undefined;
}

function urlOf(code: string, version: number): string {
  return `https://example.com/${code}/${version}`;
}

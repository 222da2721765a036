// SPDX-License-Identifier: Apache-2.0
// Fuzzes a running node with peer requests. The node must reject requests that are well-formed but cannot be executed.
import { concatBytes } from '@shortlink/common/bytes.ts';
import { encodeJson } from '../../node/src/core/cluster/map-codec.ts';
import { nodeInfo } from '../../node/src/core/cluster/testing/maps.ts';
import { encodeCommand } from '../../node/src/core/statemachine/command-codec.ts';
import { encodeReadOp } from '../../node/src/core/statemachine/reads/read-codec.ts';
import { loggedCommand, readOp } from '../../node/src/core/statemachine/testing/arbitraries.ts';
import { engineAt, formedCluster } from '../../node/src/engine/testing/engine-client.ts';
import { encodeList } from '../../node/src/engine/wire/shard-payload.ts';
import { sampled } from '../base/target.ts';
import type { Target } from '../base/target.ts';

const kinds = ['write', 'read', 'control', 'map', 'copy', 'search'] as const;
const node = nodeInfo('n7');

/** Encodes a request as its kind, its shard and its payload. */
function request(kind: (typeof kinds)[number], shard: number, payload: Uint8Array): Uint8Array {
  return concatBytes(Uint8Array.of(kinds.indexOf(kind), shard), payload);
}

async function receive(bytes: Uint8Array): Promise<void> {
  const cluster = await formedCluster(1);
  const engine = engineAt(cluster, 0);
  const kind = kinds[(bytes[0] ?? 0) % kinds.length] ?? 'map';
  const shard = (bytes[1] ?? 0) % 3;
  engine.router.route({ kind, shard, payload: bytes.subarray(2), timeoutMs: 1_000, hops: 0 }, () => {});
  await cluster.run(3);
  if (cluster.fatal.length > 0) throw new Error('the node failed', { cause: cluster.fatal[0] });
}

export const targets: readonly Target[] = [
  {
    name: 'engine',
    samples: [
      ...sampled(loggedCommand).map((command) => request('write', 1, encodeList([command], encodeCommand))),
      ...sampled(readOp).map((read) =>
        request('read', 1, concatBytes(Uint8Array.of(1), encodeList([read], encodeReadOp))),
      ),
      request('write', 0, encodeJson([{ type: 'putNode', node, supportedLevel: 2, reason: 'it joins' }])),
      request('write', 0, encodeJson([{ type: 'markOut', nodeId: 'n7', ringEpoch: 1 }])),
      request('control', 1, encodeJson({ type: 'observe' })),
      request('control', 0, encodeJson({ type: 'ring' })),
      request('control', 1, encodeJson({ type: 'transfer', to: 2 })),
    ],
    parse: receive,
    errors: [],
    runsMax: 20,
    steps: 50_000_000,
  },
];

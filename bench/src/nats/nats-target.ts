// SPDX-License-Identifier: Apache-2.0
import { assert, defined } from '@shortlink/common/assert.ts';
import type { Target } from '../load/target.ts';
import { natsStream } from './nats-cluster.ts';
import type { NatsCluster } from './nats-cluster.ts';
import { NatsConnection } from './nats-connection.ts';

/** All connections go to the leader, so that no server has to forward messages. */
const connections = 3;

/** Publishes messages, and waits for the acknowledgement of each. */
export function natsAppendTarget(cluster: NatsCluster, version: string, value: Buffer): Target {
  return {
    name: `NATS JetStream ${version}`,
    durable: 'fsync on 2 of 3 servers (sync_interval: always)',
    clients: `one message per request, over ${connections} connections to the stream leader`,
    pids: () => cluster.pids,
    open: async () => {
      const open = await Promise.all(
        Array.from({ length: connections }, async () => NatsConnection.open(cluster.leader)),
      );
      return {
        operate: async (client) => {
          const response = await defined(open[client % connections], 'a connection').request(natsStream, value);
          assert(/"seq":\s*\d/.test(response.toString('latin1')), 'the acknowledgement has a sequence number');
        },
        close: async () => {
          for (const connection of open) connection.close();
        },
      };
    },
  };
}

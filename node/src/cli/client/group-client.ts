// SPDX-License-Identifier: Apache-2.0
// Runs `shortlink group consume` with the client library's consumer. Messages are read over gRPC, which preserves every
// content type.
import { Consumer } from '@shortlink/client/consumer.ts';
import { connect, ShortlinkError } from '@shortlink/client/index.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { jsonLine } from '@shortlink/common/cli/visible-text.ts';
import { goneLines, messageCells, messageJson } from '../output/stream-text.ts';
import { clusterTimeoutMs } from '../output/until-stopped.ts';
import type { Running } from '../output/until-stopped.ts';
import { clientOf, exitOf } from './api-client.ts';
import { apiOf, tokenOf } from './client-flags.ts';
import type { GrpcTlsFlags } from './client-flags.ts';
import { grpcAddresses, metadataOf } from './grpc-access.ts';
import { tlsContextOf } from './grpc-tls.ts';
import { withRequestId } from './request-id.ts';
import { followMessages } from './stream-client.ts';

interface ConsumeFlags extends GrpcTlsFlags {
  readonly topic: string;
  readonly group: string;
  readonly member: string | undefined;
  readonly lease: number;
  readonly json: boolean;
}

/** @throws CliError */
export async function printTopic(flags: ConsumeFlags, io: Io, { signal, waits, outDrained }: Running): Promise<void> {
  const { topic, group, member, lease: leaseMs } = flags;
  const api = apiOf({ ...flags, timeout: clusterTimeoutMs });
  const access = {
    metadata: metadataOf(flags),
    tls: tlsContextOf(flags),
    onFailure: (reason: string) => waits.add(reason),
  };
  // Fail early if the address or topic is wrong, because the consumer would treat either mistake as an outage.
  await clientOf(api).getTopic({ topic });
  const consumer = new Consumer(
    {
      api: connect({ nodes: flags.api, token: tokenOf(flags) }).api,
      topic,
      follow: async ({ stream, partition, offset }, stop, deliver) =>
        followMessages({
          ...access,
          addresses: async () => grpcAddresses(flags.grpc, { ...api, signal: stop }),
          stream,
          from: BigInt(offset),
          signal: stop,
          onMessages: async ({ messages, gone }) => {
            waits.end();
            await deliver(messages.map(({ number }) => Number(number)).at(-1), async () => {
              for (const line of goneLines(gone)) io.err(`partition ${partition}: ${line}`);
              for (const one of messages)
                io.out(
                  flags.json
                    ? jsonLine({ partition, ...messageJson(one) })
                    : [partition, ...messageCells(one)].join('  '),
                );
              await outDrained();
              // Throw before the offset is committed, so that lines lost to a closed pipe or an interrupt are delivered
              // again.
              signal.throwIfAborted();
            });
          },
        }),
    },
    { group, member, leaseMs },
  );
  await consumer.run(signal).catch((error: unknown) => {
    if (error === signal.reason) return;
    throw error instanceof ShortlinkError
      ? new CliError(exitOf(error.status), withRequestId(error.message, error.status, error.requestId))
      : error;
  });
}

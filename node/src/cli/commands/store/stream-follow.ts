// SPDX-License-Identifier: Apache-2.0
// `shortlink stream follow`: prints new messages until interrupted.
import { command } from '@shortlink/common/cli/command.ts';
import { jsonLine } from '@shortlink/common/cli/visible-text.ts';
import { apiOf, clientFlags, grpcFlags } from '../../client/client-flags.ts';
import type { GrpcFlags } from '../../client/grpc-access.ts';
import { clusterTimeoutMs, untilStopped } from '../../output/until-stopped.ts';
import { fromFlag, nameArgument } from './stream.ts';

export const streamFollow = command({
  path: ['stream', 'follow'],
  summary: 'Print messages as they are appended to a stream',
  details: [
    'Runs until interrupted, or until the stream is closed or deleted. If a node fails, resumes on another node without gaps or duplicates. Deleted messages are reported on standard error.',
  ],
  args: [nameArgument],
  flags: {
    from: fromFlag,
    json: { kind: 'bool', default: false, help: 'Print one JSON object per message.' },
    ...grpcFlags,
    api: clientFlags.api,
    token: clientFlags.token,
  },
  run: async ({ flags, args: { name }, io }) => {
    const { followMessages } = await import('../../client/stream-client.ts');
    const { grpcAddresses, metadataOf } = await import('../../client/grpc-access.ts');
    const { goneLines, messageCells, messageJson } = await import('../../output/stream-text.ts');
    const { tlsContextOf } = await import('../../client/grpc-tls.ts');
    const metadata = metadataOf(flags);
    const tls = tlsContextOf(flags);
    await untilStopped(io, async ({ signal, stop, waits, outDrained }) => {
      const requestFlags = { ...flags, timeout: clusterTimeoutMs };
      await followMessages({
        addresses: async () => grpcAddresses(flags.grpc, { ...apiOf(requestFlags), signal }),
        metadata,
        tls,
        stream: name,
        from: flags.from === undefined ? await nextNumber(requestFlags, name) : BigInt(flags.from),
        signal,
        onFailure: (reason) => waits.add(reason),
        onMessages: async ({ messages, gone, isClosed }) => {
          waits.end();
          for (const line of goneLines(gone)) io.err(line);
          for (const message of messages)
            io.out(flags.json ? jsonLine(messageJson(message)) : messageCells(message).join('  '));
          if (isClosed) stop();
          await outDrained();
        },
      });
    });
  },
});

/**
 * Returns the number of the stream's next message. The command looks up this number only once, at startup, because a
 * second lookup after a failover could skip messages.
 */
async function nextNumber(flags: GrpcFlags, stream: string): Promise<bigint> {
  const { withStreams, newStreamRequest } = await import('../../client/stream-client.ts');
  const request = newStreamRequest.get({ stream });
  return (await withStreams(flags, ({ client, options }) => client.getStream(request, options))).nextNumber;
}

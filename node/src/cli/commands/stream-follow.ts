// SPDX-License-Identifier: Apache-2.0
// Prints the messages of a stream as they come, until Ctrl-C (`shortlink stream follow`).
import { command } from '@shortlink/common/cli/command.ts';
import { jsonLine } from '@shortlink/common/cli/visible-text.ts';
import { apiOf, clientFlags, grpcFlags } from '../client/client-flags.ts';
import type { GrpcFlags } from '../client/grpc-access.ts';
import { clusterTimeoutMs, untilStopped } from '../output/until-stopped.ts';
import { fromFlag, nameArgument } from './stream.ts';

export const streamFollow = command({
  path: ['stream', 'follow'],
  summary: 'Print the messages of a stream as they come',
  details: [
    'It runs until Ctrl-C: when its node fails, it goes on at another one, and prints each message once. It says on standard error which messages are gone, and ends when the stream is closed or deleted.',
  ],
  args: [nameArgument],
  flags: {
    from: fromFlag,
    json: { kind: 'bool', default: false, help: 'Print a message as JSON in each line.' },
    ...grpcFlags,
    api: clientFlags.api,
    token: clientFlags.token,
  },
  run: async ({ flags, args: { name }, io }) => {
    const { followMessages } = await import('../client/stream-client.ts');
    const { grpcAddresses, metadataOf } = await import('../client/grpc-access.ts');
    const { goneLines, messageCells, messageJson } = await import('../output/stream-text.ts');
    const metadata = metadataOf(flags);
    await untilStopped(io, async ({ signal, stop, waits, outTaken }) => {
      const asked = { ...flags, timeout: clusterTimeoutMs };
      await followMessages({
        addresses: async () => grpcAddresses(flags.grpc, { ...apiOf(asked), signal }),
        metadata,
        stream: name,
        from: flags.from === undefined ? await nextNumber(asked, name) : BigInt(flags.from),
        signal,
        onFailure: (reason) => waits.add(reason),
        onMessages: async ({ messages, gone, isClosed }) => {
          waits.end();
          for (const line of goneLines(gone)) io.err(line);
          for (const message of messages)
            io.out(flags.json ? jsonLine(messageJson(message)) : messageCells(message).join('  '));
          if (isClosed) stop();
          await outTaken();
        },
      });
    });
  },
});

/** Read once: at the next node, the command goes on where it was. */
async function nextNumber(flags: GrpcFlags, stream: string): Promise<bigint> {
  const { withStreams, newStreamRequest } = await import('../client/stream-client.ts');
  const request = newStreamRequest.get({ stream });
  return (await withStreams(flags, ({ client, options }) => client.getStream(request, options))).nextNumber;
}

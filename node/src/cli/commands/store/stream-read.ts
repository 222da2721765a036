// SPDX-License-Identifier: Apache-2.0
// `shortlink stream read`: prints existing messages, page by page.
import { command } from '@shortlink/common/cli/command.ts';
import type { Message } from '@shortlink/proto/streams.ts';
import { listPrinter } from '../../output/list-printer.ts';
import { fromFlag, nameArgument, streamFlags } from './stream.ts';

export const streamRead = command({
  path: ['stream', 'read'],
  summary: 'Print messages of a stream',
  details: ['Reports on standard error if requested messages were deleted, and how to continue after --limit.'],
  args: [nameArgument],
  flags: {
    from: { ...fromFlag, help: 'Number of the first message. By default, the oldest retained message.' },
    limit: {
      kind: 'int',
      default: 0,
      min: 0,
      max: Number.MAX_SAFE_INTEGER,
      help: 'Maximum number of messages; 0 means unlimited.',
    },
    ...streamFlags,
  },
  run: async ({ flags, args, io }) => {
    const { withStreams, newStreamRequest } = await import('../../client/stream-client.ts');
    const { goneLines, messageCells, messageJson } = await import('../../output/stream-text.ts');
    const head = ['number', 'time', 'message'];
    const list = listPrinter<Message>(io, flags.output, { head, cells: messageCells, json: messageJson });
    let left = flags.limit || Infinity;
    let position = '';
    /** The number of the first message that was not printed; undefined at the end of the stream. */
    let next: bigint | undefined;
    do {
      const request = newStreamRequest.read({ stream: args.name, fromNumber: BigInt(flags.from ?? 0), position });
      const page = await withStreams(flags, ({ client, options }) => client.read(request, options));
      for (const line of goneLines(page.gone)) io.err(line);
      const messages = page.messages.slice(0, left);
      list.add(messages);
      next = page.messages[left]?.number ?? (page.isAtEnd ? undefined : page.nextNumber);
      left -= messages.length;
      position = page.position;
      await io.outDrained?.();
      if (io.isOutputGone()) return;
    } while (next !== undefined && left > 0);
    list.end();
    if (next !== undefined) io.err(`shortlink: stopped at --limit ${flags.limit}; continue with --from ${next}`);
  },
});

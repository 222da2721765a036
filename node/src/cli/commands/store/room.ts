// SPDX-License-Identifier: Apache-2.0
// The `shortlink room` commands: publish, follow and members.
import { utf8 } from '@shortlink/common/bytes.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { visibleText } from '@shortlink/common/cli/visible-text.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { apiOf, clientFlags, grpcFlags } from '../../client/client-flags.ts';
import { printResult } from '../../output/print-result.ts';
import { clusterTimeoutMs, untilStopped } from '../../output/until-stopped.ts';

const roomArgument = { name: 'room', verbatim: true, help: 'room name' } as const;
const roomFlags = { ...grpcFlags, ...clientFlags } as const;

export const roomPublish = command({
  path: ['room', 'publish'],
  summary: 'Send messages to the current subscribers of a room',
  details: ['Messages are not stored, and a failed request is not retried.'],
  args: [
    roomArgument,
    {
      name: 'message',
      help: 'message text',
      repeated: true,
      verbatim: true,
      inputAdvice: 'pass "$(cat)" to publish the input',
    },
  ],
  flags: roomFlags,
  run: async ({ flags, args, io }) => {
    if (args.message.length === 0) throw new CliError('usage', 'nothing to publish: pass at least one message');
    const { publishOnce } = await import('../../client/room-client.ts');
    const subscribers = await publishOnce(flags, args.room, args.message.map(utf8));
    printResult(io, flags.output, { subscribers }, () => `published to ${counted(subscribers, 'subscriber')}`);
  },
});

export const roomFollow = command({
  path: ['room', 'follow'],
  summary: 'Print the messages of rooms as they are published',
  details: [
    'Runs until interrupted, and fails over to another node if necessary. Possible message loss, and members who join or leave, are reported on standard error.',
  ],
  args: [{ ...roomArgument, repeated: true }],
  flags: {
    pattern: { kind: 'bool', default: false, help: 'Treat the arguments as glob patterns, such as "chat.*".' },
    member: { kind: 'string', verbatim: true, unit: 'NAME', help: 'Appear in the member list under this name.' },
    json: { kind: 'bool', default: false, help: 'Print one JSON object per event.' },
    ...grpcFlags,
    api: clientFlags.api,
    token: clientFlags.token,
  },
  run: async ({ flags, args, io }) => {
    if (args.room.length === 0) throw new CliError('usage', 'nothing to follow: pass at least one room');
    if (!flags.pattern && args.room.some((room) => room.includes('*')))
      io.err('shortlink: warning: "*" is matched literally; add --pattern to use it as a wildcard');
    const { followRooms } = await import('../../client/room-client.ts');
    const { grpcAddresses } = await import('../../client/grpc-access.ts');
    const { RoomPrinter } = await import('../../output/room-text.ts');
    const printer = new RoomPrinter(io, { isJson: flags.json, showsRoom: flags.pattern || args.room.length > 1 });
    const [rooms, patterns] = flags.pattern ? [[], [...args.room]] : [[...args.room], []];
    await untilStopped(io, async ({ signal, waits, outDrained }) =>
      followRooms({
        addresses: async () => grpcAddresses(flags.grpc, { ...apiOf({ ...flags, timeout: clusterTimeoutMs }), signal }),
        flags,
        request: { rooms, patterns, member: flags.member ?? '' },
        signal,
        onFailure: (reason) => waits.add(reason),
        onEvents: async (events) => {
          waits.end();
          for (const event of events) printer.print(event);
          await outDrained();
        },
      }),
    );
  },
});

export const roomMembers = command({
  path: ['room', 'members'],
  summary: 'List the members of a room',
  args: [roomArgument],
  flags: roomFlags,
  run: async ({ flags, args, io }) => {
    const { listMembers } = await import('../../client/room-client.ts');
    const { members, subscribers, isComplete } = await listMembers(flags, args.room);
    printResult(io, flags.output, { members, subscribers, isComplete }, () =>
      [...members.map((member) => visibleText(member)), `(${counted(subscribers, 'subscriber')})`].join('\n'),
    );
    if (!isComplete)
      throw new CliError(
        'failed',
        'the list is incomplete, because a node is unreachable or there are too many members',
      );
  },
});

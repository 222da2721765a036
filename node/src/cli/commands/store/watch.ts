// SPDX-License-Identifier: Apache-2.0
// `shortlink watch`: prints changes to links, keys and streams until interrupted.
import { utf8 } from '@shortlink/common/bytes.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { apiOf, clientFlags, grpcFlags } from '../../client/client-flags.ts';
import { codesOf } from '../../client/typed-codes.ts';
import { clusterTimeoutMs, untilStopped } from '../../output/until-stopped.ts';

const namesFlag = { kind: 'list', default: [], maxItems: 1000, oneItemPerFlag: true, verbatim: true } as const;

export const watchCommand = command({
  path: ['watch'],
  summary: 'Watch links, keys and streams for changes',
  details: [
    'Prints the current state of each item, and again whenever it changes. Intermediate states may be skipped. Runs until interrupted. If a node fails, resumes on another node.',
    'With --json, each line is a change, mark or reset event, as in the HTTP API. A mark is a bookmark at which the reported state is consistent. After a reset, discard your copy: the full state is sent again.',
  ],
  args: [{ name: 'code', help: 'link codes or short URLs', repeated: true }],
  flags: {
    key: { ...namesFlag, unit: 'KEY', help: 'Watch a key. Can be repeated.' },
    prefix: { ...namesFlag, unit: 'TEXT', help: 'Watch all keys with this prefix. Can be repeated.' },
    'creator-id': { ...namesFlag, unit: 'ID', help: 'Watch all links of this creator. Can be repeated.' },
    stream: {
      ...namesFlag,
      unit: 'NAME',
      help: 'Watch the message numbers of a stream, or of all streams that match a pattern such as news.*. Can be repeated.',
    },
    json: { kind: 'bool', default: false, help: 'Print one JSON object per event.' },
    from: {
      kind: 'string',
      unit: 'TOKEN',
      help: 'Resume from the token of a mark event for the same items, or use now to print only new changes.',
    },
    ...grpcFlags,
    api: clientFlags.api,
    token: clientFlags.token,
  },
  run: async ({ flags, args, io }) => {
    const watched = {
      codes: await codesOf(apiOf({ ...flags, timeout: clusterTimeoutMs }), args.code),
      keys: flags.key.map(utf8),
      prefixes: flags.prefix.map(utf8),
      creators: [...flags['creator-id']],
      streams: [...flags.stream],
    };
    if (Object.values(watched).every(({ length }) => length === 0))
      throw new CliError('usage', 'nothing to watch: specify CODE, --key, --prefix, --creator-id or --stream');
    const { patternWarning } = await import('../../../services/data/watch/stream-pattern.ts');
    for (const warning of flags.stream.flatMap((name) => patternWarning(name) ?? []))
      io.err(`shortlink: warning: ${warning}`);
    const { followChanges } = await import('../../client/watch-client.ts');
    const { grpcAddresses, metadataOf } = await import('../../client/grpc-access.ts');
    const { eventJsonLines, eventTextLines } = await import('../../output/watch-text.ts');
    const { tlsContextOf } = await import('../../client/grpc-tls.ts');
    const metadata = metadataOf(flags);
    const tls = tlsContextOf(flags);
    await untilStopped(io, async ({ signal, waits, outDrained }) => {
      const api = { ...apiOf({ ...flags, timeout: clusterTimeoutMs }), signal };
      await followChanges({
        addresses: async () => grpcAddresses(flags.grpc, api),
        metadata,
        tls,
        watched,
        from: flags.from ?? '',
        signal,
        onFailure: (reason) => waits.add(reason),
        onEvent: async (event) => {
          waits.end();
          for (const line of flags.json ? eventJsonLines(event) : eventTextLines(event, Date.now())) io.out(line);
          await outDrained();
        },
      });
    });
  },
});

// SPDX-License-Identifier: Apache-2.0
// Follows links, keys and streams until Ctrl-C (`shortlink watch`).
import { utf8 } from '@shortlink/common/bytes.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { apiOf, clientFlags, grpcFlags } from '../client/client-flags.ts';
import { clusterTimeoutMs, untilStopped } from '../output/until-stopped.ts';

const namesFlag = { kind: 'list', default: [], maxItems: 1000, oneItemPerFlag: true, verbatim: true } as const;

export const watchCommand = command({
  path: ['watch'],
  summary: 'Follow links, keys and streams',
  details: [
    'Prints how each link and key is, and prints it again when it changes. States in between may be left out. It runs until Ctrl-C: when its node fails, it goes on at another one and misses nothing.',
    'With --json, each line is an event with the fields of those over HTTP: change, mark and reset. After a mark, everything is exactly as it was told; after a reset, forget it, since all of it is told again.',
  ],
  args: [{ name: 'code', help: 'codes of links', repeated: true }],
  flags: {
    key: { ...namesFlag, unit: 'KEY', help: 'A key to follow; may be given several times.' },
    prefix: { ...namesFlag, unit: 'TEXT', help: 'Follow all keys with this prefix; may be given several times.' },
    'creator-id': { ...namesFlag, unit: 'ID', help: 'Follow all links of this creator; may be given several times.' },
    stream: {
      ...namesFlag,
      unit: 'NAME',
      help: 'Follow how far a stream has come, or all streams of a pattern such as news.*; may be given several times.',
    },
    json: { kind: 'bool', default: false, help: 'Print an event as JSON in each line.' },
    from: {
      kind: 'string',
      unit: 'TOKEN',
      help: 'The token of a mark, to go on from there with the same links and keys; or now, for changes only.',
    },
    ...grpcFlags,
    api: clientFlags.api,
    token: clientFlags.token,
  },
  run: async ({ flags, args, io }) => {
    const watched = {
      codes: [...args.code],
      keys: flags.key.map(utf8),
      prefixes: flags.prefix.map(utf8),
      creators: [...flags['creator-id']],
      streams: [...flags.stream],
    };
    if (Object.values(watched).every(({ length }) => length === 0))
      throw new CliError('usage', 'name what to follow: CODE, --key, --prefix, --creator-id or --stream');
    const { followChanges } = await import('../client/watch-client.ts');
    const { grpcAddresses, metadataOf } = await import('../client/grpc-access.ts');
    const { eventJsonLines, eventTextLines } = await import('../output/watch-text.ts');
    const metadata = metadataOf(flags);
    await untilStopped(io, async ({ signal, waits, outTaken }) => {
      const api = { ...apiOf({ ...flags, timeout: clusterTimeoutMs }), signal };
      await followChanges({
        addresses: async () => grpcAddresses(flags.grpc, api),
        metadata,
        watched,
        from: flags.from ?? '',
        signal,
        onFailure: (reason) => waits.add(reason),
        onEvent: async (event) => {
          waits.end();
          for (const line of flags.json ? eventJsonLines(event) : eventTextLines(event, Date.now())) io.out(line);
          await outTaken();
        },
      });
    });
  },
});

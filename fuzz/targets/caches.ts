// SPDX-License-Identifier: Apache-2.0
// Fuzz targets for Redis client commands and for the messages that cache threads exchange.
import { isDeepStrictEqual } from 'node:util';
import { utf8 } from '@shortlink/common/bytes.ts';
import { matchesGlob } from '@shortlink/common/data/glob.ts';
import { cacheCodec } from '../../node/src/adapters/peers/cache-codec.ts';
import type { CacheRequest, CacheResponse } from '../../node/src/ports/cache-peers.ts';
import { encodeReply } from '../../node/src/servers/resp/reply.ts';
import { ProtocolError, RequestReader } from '../../node/src/servers/resp/request-reader.ts';
import type { RespRequest } from '../../node/src/servers/resp/request-reader.ts';
import { executeBatch } from '../../node/src/services/data/caches/commands/table.ts';
import { CacheStore } from '../../node/src/services/data/caches/store/cache-store.ts';
import { codecTarget, textTarget } from '../base/target.ts';
import type { Target } from '../base/target.ts';

const commands = [
  ['set', 'key', 'value', 'ex', '10', 'nx', 'get'],
  ['mset', 'a', '1', 'b', '\u0000\r\n'],
  ['incrby', 'a', '-9223372036854775807'],
  ['pexpireat', 'a', '9223372036854775807', 'lt'],
  ['pttl', 'a'],
  ['getex', 'b', 'persist'],
  ['scan', '0', 'match', '[a-c]*\\?', 'count', '2'],
  ['range', '', 'a', 'z', '10'],
  ['set', 'large', 'x'.repeat(300)],
];
const arrays = commands.map((args) => encodeReply(args, 2));
const inline = ['PING\r\n', "set \"a\\x41\\n\" 'it\\'s'\n", '\r\n*0\r\n*-1\r\n'];

function readAll(bytes: Uint8Array, chunkBytes: number): readonly (RespRequest | Error)[] {
  const reader = new RequestReader();
  const requests: RespRequest[] = [];
  try {
    for (let at = 0; at < bytes.length; at += chunkBytes) {
      reader.push(Buffer.from(bytes.subarray(at, at + chunkBytes)));
      for (let request = reader.next(256); request !== undefined; request = reader.next(256)) requests.push(request);
    }
    return requests;
  } catch (error) {
    if (error instanceof ProtocolError) return [...requests, error];
    throw error;
  }
}

/** Parses the commands and then executes them. Execution must not throw. */
function parseCommands(bytes: Uint8Array): void {
  const requests = readAll(bytes, Infinity);
  if (!isDeepStrictEqual(readAll(bytes, 7), requests))
    throw new Error('the result depends on how the input is fragmented');
  const context = { store: new CacheStore(1000), wallMs: () => 1e12, cursorTag: 1 };
  executeBatch(context, { cache: 'c', commands: requests.filter((one) => Array.isArray(one)), isAtomic: true });
}

const requests: readonly CacheRequest[] = [
  { type: 'execute', cache: 'c', commands, isAtomic: true },
  { type: 'begin', cache: 'c', claim: 'x' },
  {
    type: 'entries',
    cache: 'c',
    claim: 'x',
    entries: [1, undefined].map((ttlMs) => ({ key: 'k', value: 'ÿ', ttlMs })),
  },
];
const responses: readonly CacheResponse[] = [
  { type: 'done', replies: [null, 'a', -1, 2n ** 62n, { status: 'OK' }, { error: 'ERR' }, ['0', [['k', 'v', 1]]]] },
  { type: 'rejected', reason: 'no' },
];

export const targets: readonly Target[] = [
  {
    name: 'RESP commands',
    samples: [...arrays, ...inline, [...arrays, ...inline].join('')].map(utf8),
    errors: [],
    parse: parseCommands,
  },
  textTarget('glob pattern', ['h?l*o', '[^a-c]\\*[\\]]*'], (pattern) => matchesGlob(pattern, 'hello')),
  codecTarget('cache request', {
    values: requests,
    encode: cacheCodec.encodeRequest,
    decode: cacheCodec.decodeRequest,
  }),
  codecTarget('cache response', {
    values: responses,
    encode: cacheCodec.encodeResponse,
    decode: cacheCodec.decodeResponse,
  }),
];

// SPDX-License-Identifier: Apache-2.0
// Sends the same random commands to a real Redis and to a cluster, and compares the replies.
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { cacheRoles } from '../harness/cache-owner.ts';
import { findOnPath } from '../harness/debian-package.ts';
import { startRedis } from '../harness/redis-server.ts';
import { RespClient } from '../harness/resp-client.ts';
import type { RawReply } from '../harness/resp-client.ts';
import { TestCluster } from '../harness/test-cluster.ts';

type Args = readonly string[];

const commandCount = 100_000;
const pipelineLength = 100;
/**
 * All TTLs are multiples of this number of seconds, so no key expires during the test. Remaining TTLs are compared in
 * this unit.
 */
const ttlUnit = 10_000;
const startS = Math.floor(Date.now() / 1000);

const oneOf = (...texts: Args): fc.Arbitrary<string> => fc.constantFrom(...texts);
const key = oneOf('a', 'b', 'ab', 'a*', 'B', 'c:1', 'c:2', '', '\u0000\r\n\u00FF');
const invalidNumbers = ['', 'x', '1.5', '+1', ' 1', '01', '-0', '9223372036854775808'];
const integer = oneOf('0', '1', '-1', '7', '9007199254740993', '9223372036854775807', '-9223372036854775808');
const number = fc.oneof({ arbitrary: integer, weight: 4 }, oneOf(...invalidNumbers));
const value = fc.oneof(
  number,
  fc.uint8Array({ maxLength: 20 }).map((bytes) => Buffer.from(bytes).toString('latin1')),
);
const pattern = fc.array(oneOf('*', '*', '?', 'a', 'b', 'c:', '[a-c]', '[^a]', '[', ']', '\\*', '\\'), {
  maxLength: 3,
});

/**
 * Generates expiry times from a wide range, so that the results of the GT and LT options do not depend on the time that
 * passes between two commands.
 */
function times(perSecond: number, originS: number): fc.Arbitrary<string> {
  const valid = fc
    .noBias(fc.integer({ min: 1, max: 1e7 }))
    .map((units) => String((originS + units * ttlUnit) * perSecond));
  const overflowing = originS > 0 && perSecond > 1 ? [] : ['9223372036854775807'];
  return fc.oneof(
    { arbitrary: valid, weight: 5 },
    oneOf('0', '-1', '-9223372036854775808', ...overflowing, ...invalidNumbers),
  );
}

const [ex, px, exat, pxat] = [times(1, 0), times(1000, 0), times(1, startS), times(1000, startS)];
const word = (...words: Args): fc.Arbitrary<Args> => oneOf(...words).map((one) => [one]);
const command = (names: string, ...parts: readonly fc.Arbitrary<string | Args>[]): fc.Arbitrary<Args> =>
  fc.tuple(oneOf(...names.split(' ')), ...parts).map((args) => args.flat());
const some = (part: fc.Arbitrary<string | Args>, maxLength: number): fc.Arbitrary<Args> =>
  fc.array(part, { maxLength }).map((parts) => parts.flat());
const expiry = fc.oneof(command('EX', ex), command('px', px), command('EXAT', exat), command('PXAT', pxat));
const conditions = some(oneOf('NX', 'xx', 'GT', 'LT', 'LT', 'no'), 2);

const anyCommand = fc.oneof(
  {
    arbitrary: command('SET set', key, value, some(fc.oneof(expiry, word('NX', 'XX', 'get', 'KEEPTTL', 'PERSIST')), 3)),
    weight: 8,
  },
  { arbitrary: command('GET Get GETDEL TYPE TTL PTTL PERSIST INCR DECR', key), weight: 12 },
  { arbitrary: command('GETEX', key, some(fc.oneof(expiry, word('PERSIST', 'NX', 'KEEPTTL')), 2)), weight: 2 },
  { arbitrary: command('MGET DEL UNLINK EXISTS', some(key, 3)), weight: 3 },
  { arbitrary: command('INCRBY DECRBY SETNX', key, number), weight: 3 },
  command('MSET', some(fc.tuple(key, value), 3), some(key, 1)),
  command('SETEX', key, ex, value),
  command('PSETEX', key, px, value),
  command('EXPIRE', key, ex, conditions),
  command('PEXPIRE', key, px, conditions),
  command('EXPIREAT', key, exat, conditions),
  command('PEXPIREAT', key, pxat, conditions),
  command(
    'KEYS',
    pattern.map((parts) => parts.join('')),
  ),
  command(
    'SCAN',
    oneOf('0', '0', 'x'),
    command('COUNT', oneOf('1000', '1000', '0', 'x')),
    some(
      fc.oneof(
        command(
          'MATCH',
          pattern.map((parts) => parts.join('')),
        ),
        command('TYPE', oneOf('string', 'list')),
        word('MATCH'),
      ),
      1,
    ),
  ),
  command('DBSIZE PING ECHO GET TTL', some(key, 2)),
  command('FLUSHDB DBSIZE DBSIZE DBSIZE', some(oneOf('ASYNC', 'sync', 'no'), 1)),
  { arbitrary: command('MULTI EXEC EXEC EXEC DISCARD'), weight: 3 },
);

/** Removes legitimate differences from a reply: key order and elapsed time. */
function normalized([name = '']: Args, reply: RawReply): unknown {
  const sorted = (keys: RawReply | undefined): unknown => (Array.isArray(keys) ? keys.map(String).sort() : keys);
  if (name === 'KEYS') return sorted(reply);
  if (name === 'SCAN' && Array.isArray(reply)) return [reply[0], sorted(reply[1] as RawReply)];
  if (!name.endsWith('TTL') || typeof reply !== 'string' || !/^:\d/.test(reply)) return reply;
  return Math.round(Number(reply.slice(1)) / ttlUnit / (name === 'PTTL' ? 1000 : 1));
}

async function transcriptOf(client: RespClient, commands: readonly Args[]): Promise<readonly unknown[]> {
  const replies = await client.pipeline(commands);
  let queued: Args[] = [];
  return commands.map((args, i) => {
    const reply = replies[i] ?? null;
    if (reply === '+QUEUED') queued.push(args);
    if (args[0] === 'MULTI' && reply === '+OK') queued = [];
    const isCommit = args[0] === 'EXEC' && Array.isArray(reply);
    return [args, isCommit ? queued.map((one, at) => normalized(one, reply[at] as RawReply)) : normalized(args, reply)];
  });
}

it(`${commandCount} random commands get the same replies as in Redis`, { timeout: 300_000 }, async ({ skip }) => {
  await using redis = await startRedis(findOnPath('redis-server') ?? skip('redis-server is not on the PATH'));
  await using cluster = await TestCluster.start({ nodes: 3, shards: 1, hasResp: true });
  const { owner, other } = await cacheRoles(cluster);
  const all = fc.sample(anyCommand, commandCount);
  const variants = [owner, other].flatMap((node) => ['2', '3'].map((protocol) => ({ node, protocol })));
  for (const { node, protocol } of variants) {
    using theirs = await RespClient.connect(redis.port);
    using ours = await RespClient.connect(node.respPort);
    for (const client of [theirs, ours]) await client.call(['HELLO', protocol]);
    for (let sent = 0; sent < commandCount / variants.length; sent += pipelineLength) {
      const commands = [...all.splice(0, pipelineLength), ['EXEC']];
      const [expected, actual] = await Promise.all(
        [theirs, ours].map(async (client) => transcriptOf(client, commands)),
      );
      expect(actual).toEqual(expected);
    }
  }
});

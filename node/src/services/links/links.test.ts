// SPDX-License-Identifier: Apache-2.0
import { toHex } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { beforeEach, describe, expect, test } from 'vitest';
import type { CreateLinks } from '../../core/links/commands/create-links.ts';
import type { CommandResult } from '../../core/statemachine/results/command-result.ts';
import { FakeShards, fakeDependencies } from '../testing/fake-shards.ts';
import { ownHostSet } from './fields/allowed-urls.ts';
import { newLinksService } from './links.ts';
import type { LinksService } from './links.ts';

const policy = {
  destinations: { schemes: new Set(['http', 'https']), ownHosts: ownHostSet(['go.example.com']) },
  codeLength: 8,
};
const options = { deadlineMs: Infinity };
const query = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const url = 'https://example.org/a';

let shards: FakeShards;
let links: LinksService;

beforeEach(() => {
  shards = new FakeShards(['9', 'i']);
  links = newLinksService(fakeDependencies(shards), policy);
});

async function kindOf(promise: Promise<unknown>): Promise<string> {
  try {
    await promise;
    return 'ok';
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
    return error.field === undefined ? error.kind : `${error.kind} ${error.field}`;
  }
}

/** Returns a result in which no link was created. */
function taken({ count, codeLength }: CreateLinks, reason: 'redraw' | 'exhausted' = 'redraw'): CommandResult {
  const notCreated = Array.from({ length: count }, (_, row) => ({ row, reason }));
  const codes = new Uint8Array(count * codeLength).fill(0x61);
  return { kind: 'linksCreated', created: { codes, codeLength, createdAtMs: 1, firstRevision: 1, notCreated } };
}

describe('create', () => {
  test('requests in the same turn share one write, and an invalid request does not fail the others', async () => {
    links = newLinksService(fakeDependencies(shards), policy, queueMicrotask);
    const urls = [`${url}1`, 'ftp://example.org/', `${url}2`];
    expect(await Promise.allSettled(urls.map(async (one) => links.create({ url: one }, options)))).toMatchObject([
      { value: { url: urls[0] } },
      { reason: { kind: 'invalid' } },
      { value: { url: urls[2] } },
    ]);
    expect(shards.calls.filter(({ type }) => type === 'write')).toHaveLength(1);
  });

  test('a generated code has the requested length and is readable immediately', async () => {
    const link = await links.create({ url: 'HTTPS://Example.org/a', codeLength: 12 }, options);
    expect(link.code).toMatch(/^[0-9a-z]{12}$/);
    expect(link).toMatchObject({ url, creatorId: 'anonymous', expiresAtMs: undefined, disabled: false });
    expect(await links.get(link.code, query)).toEqual(link);
  });

  test('a custom code cannot be reused, even after deletion', async () => {
    await links.create({ url, code: 'Team/Page' }, options);
    expect(await kindOf(links.create({ url, code: 'Team/Page' }, options))).toBe('conflict code');
    await links.delete('Team/Page', options);
    expect(await kindOf(links.create({ url, code: 'Team/Page' }, options))).toBe('conflict code');
    expect(await kindOf(links.get('Team/Page', query))).toBe('gone');
  });

  test.each([
    [{ url: 'ftp://example.org' }, 'invalid url'],
    [{ url: 'https://go.example.com/x' }, 'invalid url'],
    [{ url, code: '' }, 'invalid code'],
    [{ url, code: 'a//b' }, 'invalid code'],
    [{ url, code: 'a/../b' }, 'invalid code'],
    [{ url, code: 'a+b' }, 'invalid code'],
    [{ url, code: 'a'.repeat(256) }, 'invalid code'],
    [{ url, codeLength: 3 }, 'invalid codeLength'],
    [{ url, codeLength: 8.5 }, 'invalid codeLength'],
    [{ url, code: 'abc', codeLength: 8 }, 'invalid codeLength'],
    [{ url, expiresAtMs: 1 }, 'invalid expiresAt'],
    [{ url, expiresAtMs: 1e15 }, 'invalid expiresAt'],
    [{ url, creatorId: '' }, 'invalid creatorId'],
    [{ url, creatorId: 'a\nb' }, 'invalid creatorId'],
    [{ url, creatorId: 'ü'.repeat(65) }, 'invalid creatorId'],
  ])('rejects %j as "%s" without proposing a command', async (link, expected) => {
    expect(await kindOf(links.create(link, options))).toBe(expected);
    expect(shards.calls).toEqual([]);
  });

  test('is unavailable before the cluster has formed', async () => {
    shards.formed = false;
    expect(await kindOf(links.create({ url }, options))).toBe('unavailable');
  });

  test('gives up on an exhausted code space after a bounded number of proposals', async () => {
    expect(await kindOf(links.create({ url, codeLength: 8 }, options))).toBe('ok');
    const keys = new Set<string>();
    let calls = 0;
    shards.write = async (_shard, commands) => {
      calls += 1;
      return commands.map((command): CommandResult => {
        if (command.type !== 'createLinks') return { kind: 'redraw' };
        keys.add(toHex(command.dedup.key));
        return taken(command);
      });
    };
    expect(await kindOf(links.create({ url }, options))).toBe('unavailable');
    expect(calls).toBe(9);
    // The shard records the failed attempt under its idempotency key, so each retry must generate a new key.
    expect(keys.size).toBe(9);
    expect(await kindOf(links.create({ url }, { ...options, idempotencyKey: 'mine' }))).toBe('unavailable');
    expect(calls).toBe(18);
  });

  test('reports a client error if all codes of the requested length are taken', async () => {
    shards.write = async (_shard, commands) =>
      commands.map((command): CommandResult => {
        if (command.type !== 'createLinks')
          throw new Error('expected one createLinks command for links with a generated idempotency key');
        return taken(command, 'exhausted');
      });
    expect(await kindOf(links.create({ url, codeLength: 4 }, options))).toBe('invalid');
  });
});

describe('idempotency', () => {
  const withKey = { ...options, idempotencyKey: 'order-17' };

  test('a retry returns the same link, even with a generated code', async () => {
    const first = await links.create({ url }, withKey);
    expect(await links.create({ url }, withKey)).toEqual(first);
    expect((await links.create({ url }, { ...options, idempotencyKey: 'order-18' })).code).not.toBe(first.code);
  });

  test('rejects a different request with the same key', async () => {
    await links.create({ url, code: 'one' }, withKey);
    expect(await kindOf(links.create({ url: 'https://example.org/b', code: 'one' }, withKey))).toBe(
      'idempotencyMismatch idempotencyKey',
    );
  });

  test('identical rows in a batch get distinct links, and a retry changes nothing', async () => {
    const rows = [{ url }, { url }, { url, code: 'mine' }];
    const first = await links.createBatch(rows, withKey);
    const codes = first.map((outcome) => (outcome.ok ? outcome.link.code : ''));
    expect(new Set(codes).size).toBe(3);
    expect(await links.createBatch(rows, withKey)).toEqual(first);
  });

  test('if all codes of one length are taken, fails only the rows that request that length', async () => {
    const write = shards.write.bind(shards);
    shards.write = async (shard, commands, callOptions) => {
      if (commands.some((command) => command.type === 'createLink' && command.codeLength === 4))
        throw new ServiceError('invalid', 'no free code of this length is left in the shard; request a longer code');
      return write(shard, commands, callOptions);
    };
    const rows = [...Array.from({ length: 12 }, () => ({ url })), { url, codeLength: 4 }, { url, code: 'mine' }];
    const outcomes = await links.createBatch(rows, withKey);
    const failed = outcomes.flatMap((outcome, row) => (outcome.ok ? [] : [`${row} ${outcome.error.kind}`]));
    expect(failed).toEqual(['12 invalid']);
    expect(await links.createBatch(rows, withKey)).toEqual(outcomes);
  });

  test('stored keys and fingerprints match the recorded ones, so retries work across an upgrade', async () => {
    const remembered: Record<string, string> = {};
    const write = shards.write.bind(shards);
    shards.write = async (shard, commands, callOptions) => {
      for (const command of commands) {
        if (command.type !== 'createLink')
          throw new Error(`${command.type} does not record an idempotency key for each row`);
        const { key, fingerprint } = command.dedup;
        remembered[command.code ?? `${command.codeLength} digits`] = `${toHex(key)} ${toHex(fingerprint)}`;
      }
      return write(shard, commands, callOptions);
    };
    const mine = { url, code: 'mine', creatorId: 'me', expiresAtMs: Date.UTC(2031, 0, 1) };
    await links.createBatch([{ url }, { url, codeLength: 12 }, mine], withKey);
    await links.create({ url, code: 'alone' }, withKey);
    expect(remembered).toEqual({
      '8 digits': 'ef36f73ace6705bd60fb9cf5f9755d31 9ce28e5cb8a1cea1',
      '12 digits': '62c6e609b5396ba5ecb1a1b0a7907287 9a470cc2a480dd80',
      mine: '441802f41e080d739906418b7d817fe6 66f7fe477ada8ed4',
      alone: 'ef36f73ace6705bd60fb9cf5f9755d31 d7f2f3d06ae5ca2b',
    });
  });

  test('a repeated delete succeeds with the same idempotency key, and otherwise fails with "gone"', async () => {
    await links.create({ url, code: 'x1' }, options);
    const revision = await links.delete('x1', withKey);
    expect(await links.delete('x1', withKey)).toBe(revision);
    expect(await kindOf(links.delete('x1', options))).toBe('gone');
  });

  test('rejects an empty or overlong key', async () => {
    expect(await kindOf(links.create({ url }, { ...options, idempotencyKey: '' }))).toBe('invalid idempotencyKey');
    const long = { ...options, idempotencyKey: 'k'.repeat(256) };
    expect(await kindOf(links.create({ url }, long))).toBe('invalid idempotencyKey');
    expect(await kindOf(links.createBatch([{ url }, { url }], long))).toBe('invalid idempotencyKey');
  });
});

describe('batch', () => {
  test('makes one proposal per shard and returns results in row order', async () => {
    const rows = [
      { url, code: 'zz' },
      { url, code: '1a' },
      { url: 'nonsense' },
      { url, code: 'zz' },
      { url, code: 'bb' },
      { url, code: 'z2' },
    ];
    const outcomes = await links.createBatch(rows, options);
    expect(outcomes.map((outcome) => (outcome.ok ? outcome.link.code : outcome.error.kind))).toEqual([
      'zz',
      '1a',
      'invalid',
      'conflict',
      'bb',
      'z2',
    ]);
    expect(shards.calls.map(({ shard, count }) => [shard, count]).sort()).toEqual([
      [1, 1],
      [2, 1],
      [3, 3],
    ]);
  });

  test('a shard without a leader fails only the rows that belong to that shard', async () => {
    shards.failures.set(3, new ServiceError('unavailable', 'no leader'));
    const outcomes = await links.createBatch(
      [
        { url, code: 'zz' },
        { url, code: '1a' },
      ],
      options,
    );
    expect(outcomes.map((outcome) => (outcome.ok ? 'ok' : outcome.error.kind))).toEqual(['unavailable', 'ok']);
  });

  test('splits 1,000 rows with very long URLs into proposals that stay below the size limit', async () => {
    const long = `https://example.org/${'a'.repeat(8100)}`;
    const rows = Array.from({ length: 1000 }, (_, i) => ({ url: long, code: `z${i}` }));
    const outcomes = await links.createBatch(rows, options);
    expect(outcomes.every((outcome) => outcome.ok)).toBe(true);
    expect(shards.calls.length).toBeGreaterThan(1);
    expect(Math.max(...shards.calls.map(({ count }) => count)) * 8120).toBeLessThan(4 * 1024 * 1024);
  });

  test('rows without codes or idempotency keys share commands of at most 256 links', async () => {
    const rows = Array.from({ length: 1000 }, (_, i) => ({ url: `https://example.org/${i}`, creatorId: `c${i % 3}` }));
    const outcomes = await links.createBatch(rows, options);
    expect(shards.calls.map(({ count }) => count)).toEqual([1, 1, 1, 1]);
    const created = outcomes.map((outcome) => (outcome.ok ? outcome.link : undefined));
    expect(created.map((link) => link?.url)).toEqual(rows.map((row) => row.url));
    expect(new Set(created.map((link) => link?.code)).size).toBe(1000);
    for (const i of [0, 499, 999]) expect(await links.get(created[i]?.code ?? '', query)).toEqual(created[i]);
  });

  test('retries only the rows whose code was taken concurrently', async () => {
    const write = shards.write.bind(shards);
    const counts: number[] = [];
    shards.write = async (shard, commands, callOptions) => {
      const results = await write(shard, commands, callOptions);
      return results.map((result, i): CommandResult => {
        const command = commands[i];
        if (command?.type !== 'createLinks' || result.kind !== 'linksCreated') return result;
        counts.push(command.count);
        // Simulates a conflict in which another proposal has taken the code of every second row.
        if (command.count === 1) return result;
        const { created } = result;
        const lost = Array.from({ length: command.count }, (_, row) => row).filter((row) => row % 2 === 1);
        return {
          kind: 'linksCreated',
          created: { ...created, notCreated: lost.map((row) => ({ row, reason: 'redraw' })) },
        };
      });
    };
    const rows = Array.from({ length: 4 }, (_, i) => ({ url: `https://example.org/${i}` }));
    const outcomes = await links.createBatch(rows, options);
    expect(counts).toEqual([4, 2, 1]);
    expect(outcomes.map((outcome) => (outcome.ok ? outcome.link.url : outcome.error.kind))).toEqual(
      rows.map((row) => row.url),
    );
    const revisions = outcomes.map((outcome) => (outcome.ok ? outcome.link.revision : 0));
    expect([revisions[0], revisions[2]]).toEqual([1, 2]);
  });

  test('rejects an empty batch and a batch of 1,001 rows', async () => {
    expect(await kindOf(links.createBatch([], options))).toBe('invalid links');
    expect(
      await kindOf(
        links.createBatch(
          Array.from({ length: 1001 }, () => ({ url })),
          options,
        ),
      ),
    ).toBe('invalid links');
  });
});

describe('update and delete', () => {
  test('changes only the given fields', async () => {
    const created = await links.create({ url, code: 'u1', expiresAtMs: shards.nowMs + 60_000 }, options);
    const disabled = await links.update('u1', { disabled: true }, options);
    expect(disabled).toMatchObject({ url, disabled: true, expiresAtMs: created.expiresAtMs });
    expect(disabled.revision).toBeGreaterThan(created.revision);
    const forever = await links.update('u1', { expiresAtMs: null, url: 'https://example.org/b' }, options);
    expect(forever).toMatchObject({ url: 'https://example.org/b', disabled: true, expiresAtMs: undefined });
  });

  test('a revision mismatch fails an update and a delete', async () => {
    const { revision } = await links.create({ url, code: 'u2' }, options);
    await links.update('u2', { disabled: true, ifRevision: revision }, options);
    expect(await kindOf(links.update('u2', { disabled: false, ifRevision: revision }, options))).toBe(
      'preconditionFailed ifRevision',
    );
    expect(await kindOf(links.delete('u2', { ...options, ifRevision: revision }))).toBe(
      'preconditionFailed ifRevision',
    );
  });

  test('returns the right error for unknown or malformed codes, empty updates and invalid URLs', async () => {
    expect(await kindOf(links.update('none', { disabled: true }, options))).toBe('notFound');
    expect(await kindOf(links.get('no such code', query))).toBe('notFound');
    expect(await kindOf(links.delete('none', options))).toBe('notFound');
    expect(await kindOf(links.update('none', {}, options))).toBe('invalid');
    expect(await kindOf(links.update('none', { url: 'mailto:a@b' }, options))).toBe('invalid url');
  });

  test('reading an expired link fails with "gone", even after an update', async () => {
    await links.create({ url, code: 'e1', expiresAtMs: shards.nowMs + 1000 }, options);
    shards.nowMs += 1000;
    expect(await kindOf(links.update('e1', { disabled: true }, options))).toBe('ok');
    expect(await kindOf(links.get('e1', query))).toBe('gone');
  });
});

// SPDX-License-Identifier: Apache-2.0
import { fromHex, toHex, utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import type { Link } from '../links/rows/link.ts';
import { decodeCommand, encodeCommand } from './command-codec.ts';
import type { Command } from './commands/table.ts';
import type { CommandResult } from './results/command-result.ts';
import { decodeResult, encodeResult } from './results/result-codec.ts';
import { encodeShardState } from './state/shard-state.ts';
import {
  createLink,
  createLinks,
  deleteLink,
  kvBatch,
  kvDelete,
  kvPut,
  newLinkRows,
  operation,
  updateLink,
} from './testing/commands.ts';
import { retireOldest } from './testing/lifecycle.ts';
import { TestShard } from './testing/test-shard.ts';

// The byte encodings that released versions have written to logs, rows and messages. They must never change. A failure
// in this file means that the next version cannot read the previous version's data.

const dedup = { key: new Uint8Array(16).fill(0xaa), fingerprint: new Uint8Array(8).fill(0xbb) };
const dedupHex = 'aa'.repeat(16) + 'bb'.repeat(8);
const cold = { version: 3, prior: utf8('row') };
const placement = { ringEpoch: 9, nodes: ['n1', 'n2'], redundancy: 2 };
const digest = 'd1'.repeat(32);
const object = {
  name: 'chunks/a',
  sizeBytes: 900,
  tailBytes: 100,
  contentDigest: digest,
  checksum: 'c5'.repeat(4),
  rows: 7,
  firstKey: utf8('a'),
  lastKey: utf8('b'),
  minRevision: 1,
  maxRevision: 300,
};
const format = { version: 1, blockMaxBytes: 16_384, compressionLevel: 3, dictionaryMaxBytes: 0, sampleBytes: 65_536 };

const commands: readonly (readonly [command: Command, hex: string])[] = [
  [
    createLink('ab', { dedup, url: 'u', expiresAtMs: 300, reuseDeadCodes: true, cold }),
    `0201${dedupHex}01026162000801750361646101ac020101030103726f77`,
  ],
  [
    createLink('', { dedup, url: 'u', code: undefined, generated: true, cold: undefined }),
    `0201${dedupHex}000108017503616461000000`,
  ],
  [
    createLinks(['aaaa1111', undefined], {
      dedup,
      rows: newLinkRows([{ url: 'u', expiresAtMs: 300 }, { url: 'v' }]),
      coldVersion: 4,
    }),
    `0211${dedupHex}08021001ac02036164610175000361646101760110616161613131313100000000000000000104`,
  ],
  [
    createLinks(['aaaa1111'], { dedup, rows: newLinkRows([{ url: 'u' }]), codes: undefined, coldVersion: undefined }),
    `0211${dedupHex}080107000361646101750000`,
  ],
  [
    createLinks(['aaaa1111'], {
      dedup,
      rows: newLinkRows([{ url: 'u' }]),
      codes: undefined,
      coldVersion: undefined,
      linkDedups: [{ key: new Uint8Array(16).fill(1), fingerprint: new Uint8Array(8).fill(2) }],
    }),
    `0291${dedupHex}080107000361646101750000${'01'.repeat(16)}${'02'.repeat(8)}`,
  ],
  [
    createLinks(['ab'], {
      dedup,
      codeLength: 0,
      rows: newLinkRows([{ url: 'u', disabled: true }]),
      codes: undefined,
      coldVersion: undefined,
      chosen: { isImport: true, codes: [utf8('ab')] },
    }),
    `0211${dedupHex}0001070203616461017500000101026162`,
  ],
  [
    updateLink('ab', { dedup, url: 'u', expiresAtMs: 300, disabled: true, ifRevision: 5, cold }),
    `0202${dedupHex}0261620101750101ac020101010501030103726f77`,
  ],
  [
    updateLink('ab', { dedup, expiresAtMs: null, cold: { version: 3, prior: undefined } }),
    `0202${dedupHex}0261620001000000010300`,
  ],
  [deleteLink('ab', { dedup, ifRevision: 5, cold }), `0203${dedupHex}026162010501030103726f77`],
  [{ type: 'collectExpired', code: 'ab', revision: 5, expiresAtMs: 300 }, '020402616205ac02'],
  [
    { type: 'kvPut', dedup, key: utf8('k'), value: utf8('v'), ifRevision: 0, cold },
    `0205${dedupHex}016b0176010001030103726f77`,
  ],
  [{ type: 'kvDelete', dedup, key: utf8('k'), ifRevision: undefined, cold: undefined }, `0206${dedupHex}016b0000`],
  [
    {
      type: 'kvBatch',
      dedup,
      operations: [
        { key: utf8('k'), value: utf8('v'), ifRevision: 5, cold },
        { key: utf8('l'), value: undefined, ifRevision: undefined, cold: undefined },
      ],
    },
    `0207${dedupHex}02016b010176010501030103726f77016c000000`,
  ],
  [
    {
      type: 'kvWrites',
      dedup,
      operations: [{ key: utf8('k'), value: utf8('v'), ifRevision: 5, cold }],
    },
    `0217${dedupHex}01016b010176010501030103726f77`,
  ],
  [{ type: 'stateHashCheck', index: 64, hash: '0123456789abcdef' }, '0208400123456789abcdef'],
  [{ type: 'seal', generation: 2, format }, '020902018080010300808004'],
  [
    { type: 'digest', generation: 2, replica: 300, digest },
    '020a02ac0220d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1',
  ],
  [
    { type: 'exported', generation: 2, object, replaces: 'chunks/b' },
    '020b02086368756e6b732f6184076420d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d104c5c5c5c5070161016201ac0201086368756e6b732f62',
  ],
  [
    { type: 'readback', generation: 2, object: 'chunks/a', digest },
    '020c02086368756e6b732f610120d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1',
  ],
  [{ type: 'place', generation: 2, object: 'chunks/a', placement }, '020d02086368756e6b732f61090202026e31026e32'],
  [
    { type: 'holdings', node: 'n1', holds: ['chunks/a', 'chunks/b'], drops: ['chunks/c'], placement },
    '020e026e3102086368756e6b732f61086368756e6b732f6201086368756e6b732f63090202026e31026e32',
  ],
  [{ type: 'retire', generation: 2, object: 'chunks/a', chunkSetVersion: 3 }, '020f02086368756e6b732f6103'],
  [{ type: 'forget', objects: ['chunks/a'] }, '021001086368756e6b732f61'],
  [
    { type: 'merge', node: 'n1', inputs: ['chunks/a', 'chunks/b'], chunkSetVersion: 3 },
    '0212026e3102086368756e6b732f61086368756e6b732f6203',
  ],
  [
    { type: 'merged', merge: 70, outputs: [object], dropped: { rows: 2, checksum: 'c5' } },
    '02134601086368756e6b732f6184076420d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d1d104c5c5c5c5070161016201ac020201c5',
  ],
  [{ type: 'replace', merge: 70, node: 'n1', placement }, '021446026e31090202026e31026e32'],
  [{ type: 'merge', node: 'n1', inputs: ['a'], chunkSetVersion: 5, hasWitnesses: true }, '0292026e3101016105'],
  [{ type: 'mergeAbandoned', merge: 70 }, '021546'],
  [{ type: 'verifying', merge: 70, node: 'n2', steps: 300 }, '023946026e32ac02'],
];

const link: Link = {
  code: 'ab',
  url: 'u',
  creatorId: 'ada',
  createdAtMs: 100,
  updatedAtMs: 200,
  expiresAtMs: 300,
  disabled: true,
  createRevision: 4,
  revision: 5,
};
const created = {
  codes: utf8('aaaa1111'),
  codeLength: 4,
  createdAtMs: 100,
  firstRevision: 5,
  notCreated: [
    { row: 0, reason: 'redraw' },
    { row: 1, reason: 'exhausted' },
  ],
} as const;

const results: readonly (readonly [result: CommandResult, hex: string])[] = [
  [{ kind: 'link', link }, '010102616201750361646164c80101ac02010405'],
  [
    {
      kind: 'kvWrites',
      outcomes: [
        { verdict: 'done', existed: false, revision: 300 },
        { verdict: 'refused', existed: true, revision: 5 },
      ],
    },
    '01130200ac0200010501',
  ],
  [{ kind: 'linksCreated', created }, '01120408616161613131313164050200000101'],
  [{ kind: 'deleted', revision: 300 }, '0102ac02'],
  [{ kind: 'taken', dead: true }, '010301'],
  [{ kind: 'redraw' }, '0104'],
  [{ kind: 'lookAgain' }, '010f'],
  [{ kind: 'notFound' }, '0105'],
  [{ kind: 'gone', reason: 'deleted' }, '010600'],
  [{ kind: 'gone', reason: 'expired' }, '010601'],
  [{ kind: 'revisionMismatch', actual: 300 }, '0107ac02'],
  [{ kind: 'idempotencyMismatch' }, '0108'],
  [{ kind: 'kv', revision: 300, existed: true }, '0109ac0201'],
  [{ kind: 'kvBatch', revision: 300 }, '010aac02'],
  [{ kind: 'kvBatchMismatch', operation: 1, actual: 300 }, '010b01ac02'],
  [{ kind: 'collected' }, '010c'],
  [{ kind: 'lifecycle', verdict: 'done' }, '011000'],
  [{ kind: 'lifecycle', verdict: 'late' }, '011001'],
  [{ kind: 'lifecycle', verdict: 'notOldest' }, '011007'],
  [{ kind: 'holdings', kept: ['chunks/a'] }, '011101086368756e6b732f61'],
  [{ kind: 'nothing' }, '010d'],
  [{ kind: 'stateHash', verdict: 'equal' }, '010e00'],
  [{ kind: 'stateHash', verdict: 'different' }, '010e01'],
  [{ kind: 'stateHash', verdict: 'unknown' }, '010e02'],
];

describe('the encodings of released versions', () => {
  it.each(commands)('are stable for the command $type', (command, hex) => {
    expect(toHex(encodeCommand(command))).toBe(hex);
    expect(decodeCommand(fromHex(hex))).toEqual(command);
  });

  it.each(results)('are stable for the result $kind', (result, hex) => {
    expect(toHex(encodeResult(result))).toBe(hex);
    expect(decodeResult(fromHex(hex))).toEqual(result);
  });

  it('are stable for rows: a fixed history of commands produces the expected state hash', () => {
    const shard = new TestShard();
    shard.state.confState = { ...shard.state.confState, voters: [1, 2, 3] };
    const dedupOf = (fill: number) => ({
      key: new Uint8Array(16).fill(fill),
      fingerprint: new Uint8Array(8).fill(fill),
    });
    shard.applyAll(
      createLink('ab', { dedup: dedupOf(1), url: 'u' }),
      createLink('cd', { dedup: dedupOf(2), url: 'u', expiresAtMs: 1500 }),
      createLink('zz00zz00', { dedup: dedupOf(3), generated: true, url: 'u' }),
      createLinks(['aaaa1111', undefined], { dedup: dedupOf(4), rows: newLinkRows([{ expiresAtMs: 9000 }, {}]) }),
      kvPut('k', '1', { dedup: dedupOf(5) }),
      kvPut('l', '2', { dedup: dedupOf(6) }),
    );
    shard.apply({ type: 'seal', generation: 1, format });
    shard.applyAll(
      updateLink('ab', { dedup: dedupOf(7), url: 'v', expiresAtMs: 8000, disabled: true }),
      deleteLink('zz00zz00', { dedup: dedupOf(8) }),
      kvDelete('l', { dedup: dedupOf(9) }),
      { ...kvBatch(operation('k', '3'), operation('m', undefined), operation('n', '')), dedup: dedupOf(10) },
      kvPut('k', '1', { dedup: dedupOf(5) }),
    );
    shard.timeMs = 2000;
    shard.applyAll(...shard.findExpired(2000), { type: 'stateHashCheck', index: 64, hash: '0123456789abcdef' });
    retireOldest(shard);
    shard.timeMs = 20_000;
    shard.applyAll(
      createLink('ef', { dedup: dedupOf(11), url: 'u', cold: { version: 1, prior: undefined } }),
      kvDelete('k', { dedup: dedupOf(12), cold: { version: 1, prior: undefined } }),
    );
    expect(toHex(encodeShardState(shard.state))).toBe(
      '020d010da09c0101020007a702e80701010902a09c01e80728011874c60f323b0301020300000000',
    );
  });
});

// SPDX-License-Identifier: Apache-2.0
import { InvariantError } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { fromHex, toHex } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  decodeChunkRecord,
  decodeMergeRecord,
  encodeChunkRecord,
  encodeMergeRecord,
} from '../lifecycle/records-codec.ts';
import { decodeCommand, encodeCommand } from './command-codec.ts';
import { actorsOf } from './commands/base/actors.ts';
import type { Actor } from './commands/base/actors.ts';
import type { Command } from './commands/table.ts';
import { decodeEntry, encodeEntry, encodeEntryAhead } from './entry-codec.ts';
import { decodeReadOp, decodeReadResult, encodeReadOp, encodeReadResult } from './reads/read-codec.ts';
import { decodeResult, encodeResult } from './results/result-codec.ts';
import * as arbitraries from './testing/arbitraries.ts';
import { testCodec } from './testing/codec-contract.ts';
import { createLink, createLinks, kvDelete, kvPut, newLinkRows } from './testing/commands.ts';
import * as lifecycleArbitraries from './testing/lifecycle-arbitraries.ts';

const entry = fc.record({
  timeMs: fc.maxSafeNat(),
  idempotencyWindowMs: fc.integer({ min: 1 }),
  commands: fc.array(arbitraries.loggedCommand, { maxLength: 4 }),
});

testCodec({ name: 'command', arbitrary: arbitraries.command, encode: encodeCommand, decode: decodeCommand });
testCodec({
  name: 'lifecycle command',
  arbitrary: lifecycleArbitraries.lifecycleCommand,
  encode: encodeCommand,
  decode: decodeCommand,
});
testCodec({
  name: 'chunk record',
  arbitrary: lifecycleArbitraries.chunkRecord,
  encode: encodeChunkRecord,
  decode: decodeChunkRecord,
});
testCodec({
  name: 'merge record',
  arbitrary: lifecycleArbitraries.mergeRecord,
  encode: encodeMergeRecord,
  decode: decodeMergeRecord,
});
testCodec({ name: 'result', arbitrary: arbitraries.commandResult, encode: encodeResult, decode: decodeResult });
testCodec({ name: 'read operation', arbitrary: arbitraries.readOp, encode: encodeReadOp, decode: decodeReadOp });
testCodec({
  name: 'read result',
  arbitrary: arbitraries.readResult,
  encode: encodeReadResult,
  decode: decodeReadResult,
});
testCodec({ name: 'entry', arbitrary: entry, encode: encodeEntry, decode: decodeEntry });

describe('an entry', () => {
  it('has the same bytes and content if the leader copies some of its commands from their requests', () => {
    fc.assert(
      fc.property(entry, fc.infiniteStream(fc.boolean()), (content, isCopied) => {
        const sources = new Map<Command, Uint8Array>();
        const commands = content.commands.map((command) => {
          if (isCopied.next().value !== true) return command;
          const source = encodeCommand(command);
          const decoded = decodeCommand(source);
          sources.set(decoded, source);
          return decoded;
        });
        const bytes = encodeEntryAhead({ ...content, commands }, sources);
        expect(bytes).toEqual(encodeEntry(content));
        expect(decodeEntry(bytes)).toEqual(decodeEntry(encodeEntry(content)));
      }),
    );
  });

  it('has a stable encoding across versions', () => {
    const command = createLink('docs', {
      dedup: { key: new Uint8Array(16).fill(0xaa), fingerprint: new Uint8Array(8).fill(0xbb) },
      url: 'https://a.b/',
      creatorId: 'ada',
      expiresAtMs: 300,
    });
    const bytes = encodeEntry({ timeMs: 5, idempotencyWindowMs: 7, commands: [command] });
    expect(toHex(bytes)).toBe(
      `02050701${'01'}${'aa'.repeat(16)}${'bb'.repeat(8)}0104646f637300080c68747470733a2f2f612e622f0361646101ac020000`,
    );
    expect(decodeEntry(fromHex(toHex(bytes))).commands).toEqual([command]);
  });

  it('has a stable encoding for batch creates', () => {
    const command = createLinks(['aaaa1111', undefined], {
      dedup: { key: new Uint8Array(16).fill(0xaa), fingerprint: new Uint8Array(8).fill(0xbb) },
      rows: newLinkRows([{ url: 'https://a.b/', expiresAtMs: 300 }, { url: 'https://a.c/' }]),
    });
    const bytes = encodeEntry({ timeMs: 5, idempotencyWindowMs: 7, commands: [command] });
    const rows = '01ac02036164610c68747470733a2f2f612e622f' + '00036164610c68747470733a2f2f612e632f';
    expect(toHex(bytes)).toBe(
      `02050701${'11'}${'aa'.repeat(16)}${'bb'.repeat(8)}080226${rows}0110${'6161616131313131'}${'00'.repeat(8)}00`,
    );
    expect(decodeEntry(fromHex(toHex(bytes))).commands).toEqual([{ ...command, coldVersion: undefined }]);
  });

  it("encodes an actor's name once, before that actor's first command", () => {
    const plain = ['k0', 'k1', 'k2', 'k3'].map((key) => kvDelete(key));
    const commands = ['ann', 'ann', undefined, 'bo'].map(
      (name, i) => ({ ...plain[i], actors: actorsOf([name === undefined ? undefined : { name }]) }) as Command,
    );
    const bytes = (some: readonly Command[]): string =>
      toHex(encodeEntry({ timeMs: 5, idempotencyWindowMs: 7, commands: some }));
    const [first, second, third, last] = plain.map((command) => bytes([command]).slice(8));
    expect(bytes(commands)).toBe(
      `02050704${'000103616e6e00'}${first}${second}${'0000'}${third}${'000102626f00'}${last}`,
    );
    expect(decodeEntry(fromHex(bytes(commands))).commands).toEqual(commands);
  });

  it('is rejected if actor positions do not increase or a name is too long', () => {
    const encoded = (...actors: readonly Actor[]) => encodeCommand({ ...kvDelete('k'), actors });
    const long = { name: 'ä'.repeat(65), from: 0 };
    for (const bytes of [
      encoded(long),
      encoded({ name: 'ann', from: 1 }),
      encoded({ name: 'ann', from: 0 }, { name: 'bo', from: 0 }),
    ])
      expect(() => decodeCommand(bytes)).toThrow(DecodeError);
  });

  it('cannot be encoded if one of its create commands has no code yet', () => {
    for (const command of [
      createLink('x', { code: undefined, generated: true }),
      createLinks(['aaaa1111'], { codes: undefined }),
    ]) {
      const content = { timeMs: 1, idempotencyWindowMs: 1, commands: [command] };
      expect(() => encodeEntry(content)).toThrow(InvariantError);
    }
  });

  it('cannot be encoded or decoded if it contains a command that exceeds a limit', () => {
    const tooLong = kvPut('k'.repeat(4097), 'v');
    expect(() => encodeEntry({ timeMs: 1, idempotencyWindowMs: 1, commands: [tooLong] })).toThrow(InvariantError);
    expect(() => decodeCommand(encodeCommand(tooLong))).toThrow(DecodeError);
  });
});

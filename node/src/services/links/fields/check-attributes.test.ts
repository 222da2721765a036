// SPDX-License-Identifier: Apache-2.0
import { toHex } from '@shortlink/common/bytes.ts';
import { linkAttributeNames } from '@shortlink/common/links/link-attributes.ts';
import { beforeEach, expect, it } from 'vitest';
import { encodeCommand } from '../../../core/statemachine/command-codec.ts';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import { newLinksService } from '../links.ts';
import type { LinksService } from '../links.ts';
import { deleteCommand, updateCommand } from '../write/change-links.ts';
import { checkNewLink, createLinkCommand } from '../write/new-links.ts';

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };
const url = 'https://example.com/';
let shards: FakeShards;
let links: LinksService;

beforeEach(() => {
  shards = new FakeShards(['h', 'q']);
  links = newLinksService(fakeDependencies(shards), policy);
});

const attributes = { title: 'Café', tags: ['café', 'q3 plan'], notes: 'one\ntwo' };

it('returns the same normalized attributes from a create request, a retry and a read', async () => {
  const typed = { url, title: ' Café\r\n', tags: ['CAFÉ ', 'cafe\u0301', '', 'Q3 plan\r'], notes: 'one\r\ntwo' };
  const keyed = { ...options, idempotencyKey: 'k' };
  const link = await links.create(typed, keyed);
  expect(link).toMatchObject(attributes);
  expect(await links.create(typed, keyed)).toEqual(link);
  expect(await links.get(link.code, options)).toEqual(link);
  await expect(links.create({ ...typed, title: 'x' }, keyed)).rejects.toMatchObject({ kind: 'idempotencyMismatch' });
});

it('an update keeps omitted attributes, and clears attributes that are set to null or empty', async () => {
  const { code } = await links.create({ url, ...attributes }, options);
  expect(await links.update(code, { disabled: true }, options)).toMatchObject(attributes);
  const link = await links.update(code, { title: null, tags: [] }, options);
  expect(linkAttributeNames.filter((name) => name in link)).toEqual(['notes']);
});

it.each([
  ['title', 'é'.repeat(257), '512 bytes'],
  ['title', 'a\nb', 'line breaks'],
  ['notes', '\u001b[2J', 'control characters'],
  ['notes', '\ud800', 'Unicode'],
  ['tags', ['a,b'], 'commas'],
  ['tags', Array.from({ length: 21 }, (_, i) => `t${i}`), 'at most 20'],
  ['code', 'caf☕', 'letters, digits'],
  ['code', 'docs\r', 'U+000D'],
  ['creatorId', 'ada\r', 'U+000D'],
])('rejects an invalid value of the %s field, and states the cause (case %#)', async (field, value, cause) => {
  await expect(links.create({ url, [field]: value }, options)).rejects.toMatchObject({
    kind: 'invalid',
    field,
    message: expect.stringContaining(cause),
  });
});

it.each([`${url}\r`, `${url} \r\n`, `\t${url}\n`, `\ufeff${url}`])('trims the URL %j', async (typed) => {
  expect(await links.create({ url: typed }, options)).toMatchObject({ url });
});

it('if a link has no attributes, its commands have the recorded bytes and fingerprints', () => {
  const context = { ...fakeDependencies(shards), policy };
  const keyed = { idempotencyKey: 'k' };
  const commands = [
    createLinkCommand(context, checkNewLink(context, { url, code: 'a', tags: [] }), Uint8Array.of(1), 0),
    updateCommand(context, 'a', { url }, keyed),
    deleteCommand(context, 'a', keyed),
  ];
  expect(commands.map((command) => toHex(encodeCommand(command)))).toEqual([
    '02011a71797cab8ed23c72233b7706b166a384e6638cdc21a54401016100081468747470733a2f2f6578616d706c652e636f6d2f09616e6f6e796d6f7573000000',
    '0202179da7bea23b1d343dd3df06e91490246e15da2db63977150161011468747470733a2f2f6578616d706c652e636f6d2f00000000',
    '0203179da7bea23b1d343dd3df06e9149024d3ff7e49aa83b9ba01610000',
  ]);
});

// SPDX-License-Identifier: Apache-2.0
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { BatchCreateLinksResponseSchema, MutateResponseSchema, ReadResponseSchema } from '@shortlink/proto/links.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ShortUrls } from '../../services/links/domains/short-urls.ts';
import { linkMessage } from './link-message.ts';
import { encodeLinkResponse, encodeLinkResult } from './link-response.ts';

const ms = fc.oneof(
  fc.integer({ min: 0, max: 253_402_300_799_999 }),
  fc.constantFrom(0, 1, 999, 1000, 127_000, 128_000, 1_999_999_999_001),
);
const link = fc.record({
  code: fc.string({ unit: 'grapheme', maxLength: 255 }),
  url: fc.oneof(fc.webUrl(), fc.string({ minLength: 120, maxLength: 9000 })),
  creatorId: fc.string({ unit: 'grapheme', maxLength: 130 }),
  createdAtMs: ms,
  updatedAtMs: ms,
  expiresAtMs: fc.option(ms, { nil: undefined }),
  disabled: fc.boolean(),
  title: fc.constantFrom(undefined, 'Café'),
  tags: fc.constantFrom(undefined, ['a', 'b']),
  notes: fc.constantFrom(undefined, 'n'.repeat(4096)),
  createRevision: fc.constant(1),
  revision: fc.oneof(fc.constantFrom(0, 127, 128), fc.maxSafeNat()),
});
const requestId = fc.oneof(
  fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
  fc.constantFrom(0n, 127n, 128n, 2n ** 53n - 1n, 2n ** 53n, 2n ** 64n - 1n),
);
const shortUrls = fc
  .tuple(fc.constantFrom('', 'https://s.example/'), fc.boolean())
  .map(([base, isBanned]) => Object.assign(new ShortUrls(base, () => undefined), { isBanned: () => isBanned }));

test('encodeLinkResponse matches the output of the generic encoder for create and get responses', () => {
  fc.assert(
    fc.property(requestId, link, shortUrls, (id, value, base) => {
      const bytes = encodeLinkResponse(id, value, base);
      const message = linkMessage(value, base);
      const general = toBinary(
        MutateResponseSchema,
        create(MutateResponseSchema, { requestId: id, outcome: { case: 'create', value: { link: message } } }),
      );
      expect(bytes.equals(general)).toBe(true);
      expect(fromBinary(ReadResponseSchema, bytes).outcome).toMatchObject({ case: 'get', value: { link: message } });
    }),
    { numRuns: 500 },
  );
});

test('concatenated link results equal the generic encoding of a batch response', () => {
  fc.assert(
    fc.property(fc.array(link, { maxLength: 4 }), shortUrls, (links, base) => {
      const results = links.map((value) => ({ outcome: { case: 'link' as const, value: linkMessage(value, base) } }));
      const general = toBinary(BatchCreateLinksResponseSchema, create(BatchCreateLinksResponseSchema, { results }));
      expect(Buffer.concat(links.map((value) => encodeLinkResult(value, base))).equals(general)).toBe(true);
    }),
  );
});

// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { withBlock } from '../rows/blocked-link.ts';
import type { Link } from '../rows/link.ts';
import { resolutionAt, resolutionOf } from './resolution.ts';

const link: Link = {
  code: 'a',
  url: 'https://example.org/',
  creatorId: 'me',
  createdAtMs: 1,
  updatedAtMs: 1,
  expiresAtMs: 1000,
  disabled: false,
  createRevision: 1,
  revision: 1,
};

it('a resolution contains the link\'s URL and expiry time, or is "notFound" if the link is disabled', () => {
  expect(resolutionOf({ kind: 'link', link })).toEqual({
    kind: 'found',
    url: link.url,
    expiresAtMs: 1000,
    createRevision: link.createRevision,
    creatorId: link.creatorId,
  });
  expect(resolutionOf({ kind: 'link', link: { ...link, disabled: true } })).toEqual({
    kind: 'notFound',
    reason: 'disabled',
    expiresAtMs: 1000,
  });
  expect(resolutionOf({ kind: 'notFound' })).toEqual({ kind: 'notFound' });
  expect(resolutionOf({ kind: 'gone', reason: 'deleted' })).toEqual({ kind: 'gone' });
});

it('a resolution changes to "gone" at the exact millisecond at which the link expires', () => {
  const found = resolutionOf({ kind: 'link', link });
  expect(resolutionAt(found, 999)).toBe(found);
  expect(resolutionAt(found, 1000)).toEqual({ kind: 'gone', reason: 'expired' });
  const permanent = resolutionOf({ kind: 'link', link: { ...link, expiresAtMs: undefined } });
  expect(resolutionAt(permanent, Number.MAX_SAFE_INTEGER)).toBe(permanent);
});

it('a disabled link is gone once it has expired, and its fallback URL does not apply', () => {
  const stopped = { ...link, disabled: true, expiredUrl: 'https://example.org/over' };
  const cached = resolutionOf({ kind: 'link', link: stopped });
  expect(resolutionAt(cached, 999)).toBe(cached);
  expect(resolutionAt(cached, 1000)).toEqual({ kind: 'gone', reason: 'expired' });
});

it('a blocked link stays blocked once it has expired', () => {
  const cached = resolutionOf({ kind: 'link', link: withBlock(link, true) });
  expect(resolutionAt(cached, 999)).toMatchObject({ kind: 'notFound', reason: 'blocked' });
  expect(resolutionAt(cached, 1000)).toEqual({ kind: 'gone', reason: 'expired', isBlocked: true });
});

it('a cached alias still names its target once it has expired', () => {
  const expiredUrl = 'https://example.org/over';
  const cached = resolutionOf({ kind: 'link', link: { ...link, url: 'alias-of:menu', expiredUrl } });
  expect(resolutionAt(cached, 1000)).toEqual({
    kind: 'gone',
    reason: 'expired',
    expiredUrl,
    aliasUrl: 'alias-of:menu',
    link: { creatorId: link.creatorId, url: 'alias-of:menu', expiredUrl },
  });
});

it('an expired alias with options does not name its target unless it has a fallback URL', () => {
  const cached = resolutionOf({ kind: 'link', link: { ...link, url: 'alias-of:menu', forwardPath: true } });
  expect(resolutionAt(cached, 1000)).toEqual({ kind: 'gone', reason: 'expired' });
});

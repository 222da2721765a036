// SPDX-License-Identifier: Apache-2.0
import { minimumLevel } from '@shortlink/common/levels.ts';
import { beforeEach, describe, expect, it } from 'vitest';
import type { Command } from '../../statemachine/commands/table.ts';
import { withHistory } from '../../statemachine/prepare.ts';
import { createLink, dedup, deleteLink, linkOf, updateLink } from '../../statemachine/testing/commands.ts';
import { retireOldest } from '../../statemachine/testing/lifecycle.ts';
import { mergeChunks, newestChunks } from '../../statemachine/testing/merges.ts';
import { TestShard } from '../../statemachine/testing/test-shard.ts';
import { resolutionOf } from '../reads/resolution.ts';

let shard: TestShard;

beforeEach(() => {
  shard = new TestShard();
  Object.assign(shard.state, { level: minimumLevel, confState: { ...shard.state.confState, voters: [1, 2, 3] } });
});

function moveToChunk(): void {
  shard.seal();
  expect(retireOldest(shard)).toMatchObject({ verdict: 'done' });
}

const apply = (command: Command) => shard.apply(shard.coldChecked(withHistory(command, 50_000)));
const target = () => ({ dedup: dedup(), code: 'a', ifRevision: undefined });
const transfer = (creatorId: string, ifCreator?: string) =>
  apply({ type: 'transferLink', ...target(), creatorId, ifCreator });
const restore = (ifCreator = 'ada', revision?: number) =>
  apply({ type: 'restoreLink', ...target(), revision, ifCreator });
const block = (blocked = true) => apply({ type: 'blockLink', dedup: dedup(), code: 'a', blocked });
const listed = (creatorId: string) => shard.read({ type: 'links', creatorId, afterRevision: 0, limit: 9 });
const visit = () => resolutionOf(shard.read({ type: 'link', code: 'a' }, shard.timeMs));
const history = () => shard.read({ type: 'linkHistory', code: 'a' }, shard.timeMs);

describe('transferLink', () => {
  it("lists a link from a chunk under its new owner, and keeps the link's create revision and history", async () => {
    apply(createLink('a'));
    moveToChunk();
    const link = linkOf(transfer('bo'));
    moveToChunk();
    expect(await mergeChunks(shard, newestChunks(shard, 2))).toMatchObject({ verdict: 'done' });
    expect(link).toMatchObject({ creatorId: 'bo', createRevision: 1, revision: 2 });
    expect([listed('ada'), listed('bo')]).toMatchObject([{ links: [] }, { links: [link] }]);
    expect(history()).toMatchObject({ versions: [{ link }, { link: { creatorId: 'ada' } }] });
    transfer('ada');
    expect([listed('ada'), listed('bo')]).toMatchObject([{ links: [{ code: 'a' }] }, { links: [] }]);
  });

  it('is not undone by restoring an older version of the link', () => {
    [createLink('a'), updateLink('a', { disabled: true })].forEach(apply);
    transfer('bo');
    expect(restore('ada', 1)).toEqual({ kind: 'notFound' });
    expect(linkOf(restore('bo', 1))).toMatchObject({ creatorId: 'bo', disabled: false });
  });

  it('changes nothing if the new owner is the current owner, ifCreator does not match, or the link is deleted', () => {
    apply(createLink('a'));
    expect(linkOf(transfer('ada')).revision).toBe(1);
    expect(transfer('bo', 'bo')).toEqual({ kind: 'notFound' });
    apply(deleteLink('a'));
    expect(transfer('bo')).toEqual({ kind: 'gone', reason: 'deleted' });
  });
});

describe('blockLink', () => {
  const expiredUrl = 'https://example.com/after';
  const reuse = () => apply(createLink('a', { reuseDeadCodes: true }));

  it('stops redirects and rejects every change to the link, even after the link has moved to a chunk', () => {
    apply(createLink('a'));
    const { revision } = linkOf(block());
    moveToChunk();
    expect(visit()).toEqual({ kind: 'notFound', reason: 'blocked' });
    const enable = updateLink('a', { disabled: false });
    for (const result of [apply(enable), apply(deleteLink('a')), restore(), transfer('bo')])
      expect(result).toEqual({ kind: 'blocked' });
    expect(apply({ type: 'atomicChange', dedup: dedup(), parts: [enable] })).toMatchObject({
      reason: { kind: 'blocked' },
    });
    expect(linkOf(block()).revision).toBe(revision);
  });

  it.each([false, true])('can be undone, which returns the link to its previous state (disabled=%s)', (disabled) => {
    [createLink('a'), updateLink('a', { disabled })].forEach(apply);
    block();
    for (const link of [linkOf(block(false)), linkOf(restore())])
      expect([link.disabled, link.block]).toEqual([disabled, undefined]);
  });

  it.each([
    ['before it expires', 'hot'],
    ['before it expires', 'in a chunk'],
    ['before it is collected', 'hot'],
    ['before it is collected', 'in a chunk'],
    ['after it is collected', 'hot'],
    ['after it is collected', 'in a chunk'],
  ])('stops redirects to the expiredUrl if the link is blocked %s (link: %s)', (when, where) => {
    apply(createLink('a', { expiresAtMs: 2000, attributes: { expiredUrl } }));
    if (when === 'before it expires') block();
    shard.timeMs = 3000;
    if (when === 'after it is collected') shard.findExpired(3000).forEach(apply);
    if (where === 'in a chunk') moveToChunk();
    block();
    expect(visit()).toEqual({ kind: 'gone', reason: 'expired' });
    [...shard.findExpired(3000), createLink('other')].forEach(apply);
    moveToChunk();
    expect([visit(), restore(), reuse()]).toEqual([
      { kind: 'gone', reason: 'expired' },
      { kind: 'blocked' },
      { kind: 'taken', dead: true },
    ]);
    block(false);
    expect(visit()).toEqual({ kind: 'gone', reason: 'expired', expiredUrl });
    expect(linkOf(restore()).disabled).toBe(false);
  });

  it.each(['live', 'deleted'])('keeps the individual block of a %s link in a chunk if a ban races with it', (state) => {
    const because = (blockCause: string, blocked: boolean) =>
      apply({ type: 'blockLink', dedup: dedup(), code: 'a', blocked, attributes: { blockCause } });
    apply(createLink('a'));
    if (state === 'deleted') apply(deleteLink('a'));
    because('owner:ada', true);
    moveToChunk();
    because('individual', true);
    moveToChunk();
    because('owner:ada', true);
    because('owner:ada', false);
    expect(restore()).toEqual({ kind: 'blocked' });
    block(false);
    expect(linkOf(restore())).not.toHaveProperty('blockCause');
  });

  it('prevents a deleted link from being restored, and keeps the code reserved even after the link is purged', () => {
    [createLink('a'), deleteLink('a')].forEach(apply);
    block();
    expect(restore()).toEqual({ kind: 'blocked' });
    const trash = shard.read(
      { type: 'trash', creatorId: 'ada', sinceMs: 0, before: undefined, limit: 9 },
      shard.timeMs,
    );
    expect(trash).toMatchObject({ removals: [{ action: 'deleted', link: { block: 1 } }] });
    apply({ type: 'purgeLink', dedup: dedup(), code: 'a' });
    expect(reuse()).toEqual({ kind: 'taken', dead: true });
  });
});

// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { startResourceRig } from '../resources/testing/resource-rig.ts';

const call = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const url = 'https://example.com/docs';

let rig: Awaited<ReturnType<typeof startResourceRig>>;
beforeEach(async () => {
  rig = await startResourceRig();
  await rig.kubectl.applyCluster();
});
afterEach(async () => rig[Symbol.asyncDispose]());

/** Applies a resource, and returns its Ready condition. */
async function apply(name: string, spec: object = {}) {
  await rig.kubectl.apply(name, spec);
  await rig.settle();
  return rig.kubectl.ready(name);
}

async function remove(name: string): Promise<void> {
  rig.kubectl.delete(name);
  await rig.settle();
}

describe('a ShortLink whose link has expired', () => {
  async function expire(spec: object = {}): Promise<void> {
    await apply('docs', spec);
    await rig.node.links.update('docs', { expiresAtMs: rig.node.shards.nowMs + 1000, expiredUrl: url }, call);
    rig.node.shards.nowMs += 2000;
  }
  const latest = async () => (await rig.node.links.history('docs', call))[0];

  it.each([
    ['Disable', { action: 'expired', link: { disabled: true } }],
    ['Delete', { action: 'deleted' }],
  ])('applies the deletion policy %s', async (deletionPolicy, expected) => {
    await expire({ deletionPolicy });
    await remove('docs');
    expect(rig.kubectl.get('docs')).toBeUndefined();
    expect(await latest()).toMatchObject(expected);
  });

  it('updates the link without reviving it', async () => {
    await expire();
    expect(await apply('docs', { title: 'new', disabled: true })).toMatchObject({ reason: 'CodeGone' });
    expect(await latest()).toMatchObject({ action: 'expired', link: { title: 'new', disabled: true } });
    expect(rig.events).toContain('docs Normal Updated: Updated disabled, title to match the spec.');
  });

  it('leaves the link alone once it has another owner', async () => {
    await expire({ deletionPolicy: 'Delete' });
    await rig.node.links.transfer('docs', 'ann', call);
    const before = await latest();
    expect(await apply('docs', { title: 'new', deletionPolicy: 'Delete' })).toMatchObject({ reason: 'Conflict' });
    await remove('docs');
    expect(await latest()).toEqual(before);
  });
});

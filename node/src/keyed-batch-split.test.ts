// SPDX-License-Identifier: Apache-2.0
// Runs batched creates through the real shard client while a split separates their idempotency keys.
import { emptyBytes, utf8 } from '@shortlink/common/bytes.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, test } from 'vitest';
import type { ClusterMap } from './core/cluster/cluster-map.ts';
import { decodeCommand } from './core/statemachine/command-codec.ts';
import { encodeResult } from './core/statemachine/results/result-codec.ts';
import { ShardsClient } from './engine/client/shards-client.ts';
import type { ClientRequest, EngineApi } from './engine/contract/engine-api.ts';
import type { Respond } from './engine/wire/respond.ts';
import { decodeList, encodeList } from './engine/wire/shard-payload.ts';
import { noColdTier } from './ports/cold-tier.ts';
import { newCreateMany } from './services/links/write/create-many.ts';
import { FakeShards, fakeDependencies } from './services/testing/fake-shards.ts';

const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };
const requests = Array.from({ length: 12 }, (_, i) => ({
  link: { url: 'https://example.org/' },
  idempotencyKey: `k${i}`,
}));

/**
 * The first attempt times out, the second finds shard 1 closed, and then shard 1 is gone. Its targets share its rows,
 * as if they had inherited them.
 */
async function createDuringSplit({ isApplied, areTargetsUp }: { isApplied: boolean; areTargetsUp: boolean }) {
  const source = new FakeShards();
  const time = new ManualClock();
  const before = source.map();
  const halves = new FakeShards(['i']).map();
  if (before === undefined || halves === undefined) throw new Error('no map');
  const after = { ...halves, nextShardId: 4, shards: halves.shards.map((shard) => ({ ...shard, id: shard.id + 1 })) };
  let setMap: ((map: ClusterMap) => void) | undefined;
  let attempts = 0;
  const serve = async ({ shard, payload }: ClientRequest, respond: Respond): Promise<void> => {
    const apply = async () => source.write(1, decodeList(payload, decodeCommand), { deadlineMs: Infinity });
    if (++attempts === 1) {
      if (isApplied) await apply();
      respond('timeout', emptyBytes);
    } else if (attempts === 2) {
      setMap?.(after);
      respond('ok', encodeList([{ kind: 'moved' } as const], encodeResult));
    } else if (shard !== 1 && areTargetsUp) respond('ok', encodeList(await apply(), encodeResult));
    else respond('overloaded', utf8('busy'));
  };
  const engine: EngineApi = {
    submit: (request, respond) => void serve(request, respond),
    onMap: (listener) => (setMap = listener)(before),
    barrier: () => {},
    released: () => {},
    sendToNode: () => {},
    setStorageStatus: () => {},
    admin: () => {},
  };
  const dependencies = { ...fakeDependencies(source), clock: time };
  const shards = new ShardsClient({ ...dependencies, engine, timers: time, reader: undefined, coldTier: noColdTier });
  const outcomes: (number | string)[] = [];
  const done = newCreateMany({ ...dependencies, shards }, policy)(
    requests,
    { deadlineMs: time.monotonicMs() + 100 },
    (index, outcome) => {
      outcomes[index] = outcome.ok ? outcome.link.createRevision : outcome.error.kind;
    },
  );
  await time.advance(1000);
  await done;
  return outcomes;
}

test.each([true, false])('creates each link once after a timeout and a split (applied: %s)', async (isApplied) => {
  const revisions = await createDuringSplit({ isApplied, areTargetsUp: true });
  expect(new Set(revisions)).toEqual(new Set(requests.map((_, i) => i + 1)));
});

test('reports an unknown outcome if the target shards fail too', async () => {
  expect(await createDuringSplit({ isApplied: true, areTargetsUp: false })).toEqual(requests.map(() => 'timeout'));
});

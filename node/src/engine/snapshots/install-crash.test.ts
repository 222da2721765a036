// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { beforeAll, describe, expect, it } from 'vitest';
import { FakeDisk } from '../../../sim/disk/disk.ts';
import type { KvEngine } from '../../ports/kv-engine.ts';
import { LifecycleCluster } from '../cold/testing/lifecycle-stages.ts';
import type { StoppedClusterState } from '../cold/testing/lifecycle-stages.ts';
import { write } from '../testing/engine-client.ts';
import { appliedIndex, liveRows, strayRows } from '../testing/shard-rows.ts';
import type { TestCluster } from '../testing/test-cluster.ts';

const shard = 1;
/** Together, these values are too large for one snapshot part. */
const values = { count: 2, bytes: 140_000 };

interface OneBehind {
  readonly left: StoppedClusterState;
  readonly node: number;
  /** The rows of each node. */
  readonly slots: readonly SlotRows[];
}

/** The rows of the active slot, and the rows of all other slots. */
interface SlotRows {
  readonly index: number;
  readonly rows: string;
  readonly strays: readonly string[];
}

function slotRowsOf(kv: KvEngine): SlotRows {
  return {
    index: appliedIndex(kv, shard),
    rows: liveRows(kv, shard).join('\n'),
    strays: strayRows(kv, shard),
  };
}

/**
 * Creates a cluster in which one node needs a snapshot. While that node was unavailable, one generation was retired,
 * another was sealed, and the log was truncated.
 */
async function oneBehind(): Promise<OneBehind> {
  const lifecycle = await LifecycleCluster.start();
  await lifecycle.advance('placed');
  const behind = lifecycle.follower;
  lifecycle.leave(behind, false);
  await lifecycle.advance('retired');
  await lifecycle.load();
  await lifecycle.seal();
  for (let i = 0; i < values.count; i++) {
    const dedup = { key: new Uint8Array(16).fill(100 + i), fingerprint: new Uint8Array(8) };
    const value = new Uint8Array(values.bytes).fill(i);
    const key = utf8(`large${i}`);
    await write(lifecycle.chunks.cluster, lifecycle.leader.engine, {
      type: 'kvPut',
      dedup,
      key,
      value,
      ifRevision: undefined,
    });
  }
  await lifecycle.compact();
  const left = await lifecycle.end();
  const node = lifecycle.chunks.nodes.indexOf(behind);
  return { left, node, slots: left.platters.map((platter) => slotRowsOf(new FakeDisk(platter.fork()))) };
}

interface Crash {
  readonly of: 'receiver' | 'sender';
  /** The crash occurs after this step of the receiver. */
  readonly step: number;
  /** Determines which unsynced records survive the crash. */
  readonly survives: 'nothing' | 'everything';
}

interface Installed {
  /** The steps after which the receiver had rows in more than one slot. */
  readonly staged: readonly number[];
  /** The state right after the crash and the restart. */
  readonly restarted: SlotRows | undefined;
  readonly problems: readonly string[];
}

/**
 * Restarts the lagging node. If `crash` is given, either the receiver or the sender of the snapshot crashes during the
 * transfer and is restarted.
 */
async function rejoin({ left, node, slots }: OneBehind, crash?: Crash): Promise<Installed> {
  const rowsByIndex = new Map(slots.map(({ index, rows }) => [index, rows]));
  const staged: number[] = [];
  let restarted: SlotRows | undefined;
  let steps = 0;
  const onStep = (i: number, cluster: TestCluster): void => {
    const kv = cluster.engines[i]?.deps.kv;
    if (kv === undefined || steps === crash?.step) return;
    if (i !== node) {
      const index = appliedIndex(kv, shard);
      if (!rowsByIndex.has(index)) rowsByIndex.set(index, slotRowsOf(kv).rows);
      return;
    }
    steps++;
    if (crash === undefined && strayRows(kv, shard).length > 0) staged.push(steps);
    if (steps !== crash?.step) return;
    const sender = cluster.engines.findIndex(({ host }) => host.replicasByShard.get(shard)?.isLeader === true);
    const victim = crash.of === 'receiver' ? node : sender;
    assert(victim >= 0, 'the shard has a leader that sends the snapshot');
    cluster.crash(victim, crash.survives === 'nothing' ? 0 : Number.MAX_SAFE_INTEGER);
    restarted = slotRowsOf(cluster.start(victim).deps.kv);
  };
  const lifecycle = await LifecycleCluster.open(left, onStep);
  const problems: string[] = [];
  if (restarted !== undefined) {
    if (rowsByIndex.get(restarted.index) !== restarted.rows)
      problems.push('the rows do not match the applied index after the restart');
    if (restarted.strays.length > 0) problems.push('stray rows remain after the restart');
  }
  const back = lifecycle.chunks.restarted(node);
  await lifecycle.caughtUp(back);
  const after = slotRowsOf(back.engine.deps.kv);
  if (after.rows !== slotRowsOf(lifecycle.leader.engine.deps.kv).rows)
    problems.push('rows differ from those of the leader');
  if (after.strays.length > 0) problems.push('stray rows remain after the snapshot was installed');
  if ((await lifecycle.misread(back)).length > 0) problems.push('some links cannot be read');
  if (crash !== undefined && restarted === undefined) problems.push('the planned crash did not occur');
  return { staged, restarted, problems };
}

describe('a crash during snapshot installation (C9, CL-I15)', () => {
  let behind: OneBehind;
  let staged: readonly number[] = [];
  beforeAll(async () => {
    behind = await oneBehind();
    ({ staged } = await rejoin(behind));
  });

  it('can be injected at more than ten steps of the installation', () => {
    expect(staged.length).toBeGreaterThan(10);
  });

  it.each<Omit<Crash, 'step'>>([
    { of: 'receiver', survives: 'nothing' },
    { of: 'receiver', survives: 'everything' },
    { of: 'sender', survives: 'nothing' },
    { of: 'sender', survives: 'everything' },
  ])(
    'leaves one consistent slot and no stray rows (crashed node: $of, unsynced data kept: $survives)',
    { tags: ['slow'] },
    async (crash) => {
      const first = Math.min(...staged) - 1;
      const last = Math.max(...staged) + 3;
      const found = new Set<number | undefined>();
      const problems: string[] = [];
      for (let step = first; step <= last; step++) {
        const outcome = await rejoin(behind, { ...crash, step });
        problems.push(...outcome.problems.map((problem) => `step ${step}: ${problem}`));
        found.add(outcome.restarted?.index);
      }
      expect(problems).toEqual([]);
      if (crash.of === 'sender') return;
      expect(found, 'some crashes leave the old rows in place').toContain(behind.slots[behind.node]?.index);
      expect(found.size, 'some crashes leave the new rows in place').toBeGreaterThan(1);
    },
  );
});

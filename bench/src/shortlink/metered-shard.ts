// SPDX-License-Identifier: Apache-2.0
// One replica of a shard on RocksDB, without Raft. It measures the CPU time of building and of applying its entries.
import { assert, defined } from '@shortlink/common/assert.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { SystemRandom } from '../../../node/src/adapters/system/system-random.ts';
import { encodeCommand } from '../../../node/src/core/statemachine/command-codec.ts';
import { specOf } from '../../../node/src/core/statemachine/commands/table.ts';
import type { Command } from '../../../node/src/core/statemachine/commands/table.ts';
import type { ReadOp } from '../../../node/src/core/statemachine/reads/base/reads.ts';
import { executeRead } from '../../../node/src/core/statemachine/reads/execute-read.ts';
import { emptyConfState } from '../../../node/src/core/statemachine/state/shard-state.ts';
import { LinkVersions } from '../../../node/src/engine/contract/link-versions.ts';
import { ShardSignal } from '../../../node/src/engine/contract/shard-signal.ts';
import { putInitialShardState, ShardMachine } from '../../../node/src/engine/machines/shard-machine.ts';
import { stateReader } from '../../../node/src/engine/storage/state-reader.ts';
import { encodeList } from '../../../node/src/engine/wire/shard-payload.ts';
import type { KvEngine } from '../../../node/src/ports/kv-engine.ts';
import { fakeDependencies, FakeShards } from '../../../node/src/services/testing/fake-shards.ts';

const scope = { shard: 1, slot: 1 };
const nothing = (): undefined => undefined;

export function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

export type MeteredShard = ReturnType<typeof meteredShard>;

/** The clock is `shards.nowMs`, and the counters grow with each write. */
export function meteredShard(kv: KvEngine) {
  const shards = new FakeShards();
  const first = kv.batch();
  putInitialShardState({ scope, confState: emptyConfState, index: 1, term: 1 }, first, { level: newestLevel });
  kv.write(first, { sync: false });
  const machine = new ShardMachine({
    kv,
    scope,
    random: new SystemRandom(),
    range: () => ({ start: emptyBytes, end: undefined }),
    level: () => newestLevel,
    idempotencyWindowMs: 600_000,
    stateHashIntervalEntries: 10_000,
    historyMs: 0,
    eventsKeepMs: 0,
    maxHotBytes: undefined,
    shortage: nothing,
    onFull: nothing,
    onStateHashMismatch: nothing,
    linkVersions: new LinkVersions(),
    pulse: new ShardSignal(),
  });
  const counters = { applyMs: 0, rows: 0, logBytes: 0 };
  shards.write = async (_shard, commands: readonly Command[]) => {
    const context = { nowMs: shards.nowMs, hasUnapplied: false };
    const built = machine.buildEntry([encodeList(commands, encodeCommand)], context, (...why) =>
      assert(false, JSON.stringify(why)),
    );
    const { data } = defined(built, 'an entry');
    const startMs = threadCpuMs();
    const batch = kv.batch();
    machine.changedLinks(data);
    machine.apply(
      [{ entry: { type: 'normal', index: machine.appliedIndex + 1, term: 1, data }, confState: undefined }],
      batch,
    );
    kv.write(batch, { sync: false });
    machine.written();
    counters.applyMs += threadCpuMs() - startMs;
    counters.rows += commands.flatMap((command) => specOf(command).rows(command)).length;
    counters.logBytes += data.length;
    return commands.map(() => ({ kind: 'nothing' }));
  };
  shards.read = async (_shard, operations: readonly ReadOp[]) => {
    const context = { reader: stateReader(kv), ...scope, state: machine.view(shards.nowMs), cold: undefined };
    return operations.map((one) => executeRead(one, context));
  };
  return { shards, dependencies: fakeDependencies(shards), counters };
}

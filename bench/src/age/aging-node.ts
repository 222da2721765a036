// SPDX-License-Identifier: Apache-2.0
// One node with one shard, in simulated time. It has the production engine, chunk work, backups and link service, with
// its disk and both stores in memory. Its clock skips a day at a time, and it then runs until the due work is done.
import { setImmediate } from 'node:timers/promises';
import { assert, defined } from '@shortlink/common/assert.ts';
import { formatProblem } from '@shortlink/common/config/options.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { zlibChunkCodec } from '../../../node/src/adapters/system/zlib-chunk-codec.ts';
import { loadConfig } from '../../../node/src/config/load.ts';
import type { Config } from '../../../node/src/config/options.ts';
import { isRetentionHeld } from '../../../node/src/core/cluster/retention-hold.ts';
import type { ChunkObject } from '../../../node/src/core/lifecycle/types.ts';
import { ShardsClient } from '../../../node/src/engine/client/shards-client.ts';
import { ChunkCluster } from '../../../node/src/engine/cold/testing/chunk-cluster.ts';
import type { Timers } from '../../../node/src/ports/clock.ts';
import { newLinksService } from '../../../node/src/services/links/links.ts';
import type { LinksService } from '../../../node/src/services/links/links.ts';
import { ExpiryJanitor } from '../../../node/src/services/links/retention/expiry-janitor.ts';
import type { ServiceDependencies } from '../../../node/src/services/shared/dependencies.ts';
import { chunkWorkSettings } from '../../../node/src/threads/chunk/chunk-settings.ts';
import { engineConfig } from '../../../node/src/threads/engine/engine-settings.ts';
import { linkPolicy } from '../../../node/src/threads/gateway/link-policy.ts';
import type { ChunkBucket } from './chunk-bucket.ts';

export interface AgingNode {
  readonly config: Config;
  readonly tools: ServiceDependencies & { readonly timers: Timers };
  readonly links: LinksService;
  /** Returns the shard's current chunks. */
  readonly chunks: () => readonly ChunkObject[];
  /** Runs the engine until a request has finished. */
  readonly finish: <T>(request: Promise<T>) => Promise<T>;
  /** @throws if any background work has failed. */
  readonly passDay: () => Promise<void>;
}

interface AgingOptions {
  readonly objects: ChunkBucket;
  readonly backups: ChunkBucket;
  /** Replaces `chunks.mergeTargetBytes`. A chunk's dictionary and its training sample shrink in proportion. */
  readonly chunkBytes: number;
}

/** The day's work is done after this many rounds without a write to the node's disk. */
const quietRounds = 3;
const roundsMax = 5000;

export async function startAgingNode({ objects, backups, chunkBytes }: AgingOptions): Promise<AgingNode> {
  const defaults = defaultConfig();
  const config = { ...defaults, chunks: { ...defaults.chunks, mergeTargetBytes: chunkBytes } };
  const work = chunkWorkSettings(config);
  const { format } = work.policy;
  const scaled = (bytes: number): number => Math.floor((bytes * chunkBytes) / defaults.chunks.mergeTargetBytes);
  const model = { sampleBytes: scaled(format.sampleBytes), dictionaryMaxBytes: scaled(format.dictionaryMaxBytes) };
  let writes = 0;
  const harness = await ChunkCluster.start({
    nodes: 1,
    // The harness has no thread that reports the check. A shorter log only saves memory.
    config: { ...engineConfig(config), awaitsHistoryCheck: false, compactEntries: 200 },
    // Each backup takes a checkpoint. Further ones would not change any chunk.
    work: { ...work, policy: { ...work.policy, format: { ...format, ...model } }, checkpointEveryMs: 2 * dayMs },
    bucket: objects,
    // Reading and verifying a month of backups would take most of the time, and changes nothing that is copied.
    backups: { bucket: backups, policy: { ...config.backup, keepMs: 0, verifyIntervalMs: 0 } },
    onStep: () => void writes++,
  });
  const { cluster } = harness;
  const { engine, cold, driver, failures } = defined(harness.nodes[0], 'the node');
  const { clock, timers, random, kv: reader } = engine.deps;
  const shards = new ShardsClient({ engine, clock, timers, random, reader, coldTier: cold });
  const tools = { shards, clock, timers, random, sha256: (bytes: Uint8Array) => zlibChunkCodec.sha256Of(bytes) };
  const policy = linkPolicy(config, shards, (listener) => engine.onMap(listener));
  const onRound = (job: string, failure: string | undefined): void =>
    void (failure && failures.push(`${job}: ${failure}`));
  void new ExpiryJanitor({ ...tools, retention: policy, onRound, onError: (error) => cluster.fatal.push(error) });
  return {
    config,
    tools,
    links: newLinksService(tools, policy),
    chunks: () => defined(driver.watch.latest[0], 'the shard').records.chunks.map(({ object }) => object),
    finish: async (request) => harness.atRest(request),
    passDay: async () => {
      cluster.nowMs += dayMs;
      await cluster.until('the new time is recorded', () => !isRetentionHeld(shards.map(), cluster.nowMs));
      for (let round = 0, quiet = 0; quiet < quietRounds; round++) {
        assert(round < roundsMax, 'the work of a day ends');
        const before = writes;
        await harness.round();
        // The stores respond at once, so this completes a merge or a backup without simulating ticks.
        await setImmediate();
        quiet = writes === before ? quiet + 1 : 0;
      }
      if (failures.length > 0) throw new Error(`background work failed: ${failures.join('; ')}`);
    },
  };
}

function defaultConfig(): Config {
  const argv = [
    '--node.name=age',
    '--cluster.initialNodes=age=age:8083',
    '--data.dir=/data',
    '--objectStore.url=s3://objects',
    '--backup.url=s3://backups',
  ];
  const loaded = loadConfig({ argv, env: {}, file: undefined });
  if ('problems' in loaded) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  return loaded.config;
}

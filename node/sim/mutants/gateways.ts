// SPDX-License-Identifier: Apache-2.0
// Mutants of the code that serves clients. For example, they skip the confirmation of reads or use stale caches.
import { metaShardId } from '@shortlink/common/ids.ts';
import { decodeCommand, encodeCommand } from '../../src/core/statemachine/command-codec.ts';
import type { Command } from '../../src/core/statemachine/commands/table.ts';
import type { BarrierOutcome, EngineApi } from '../../src/engine/contract/engine-api.ts';
import { LinkVersions } from '../../src/engine/contract/link-versions.ts';
import { ShardMachine } from '../../src/engine/machines/shard-machine.ts';
import { errorPayload } from '../../src/engine/wire/respond.ts';
import { decodeList, encodeList } from '../../src/engine/wire/shard-payload.ts';
import type { ProcessParts } from '../process/process-parts.ts';
import type { Mutant } from '../run/mutant.ts';
import { busyShard } from './base/profiles.ts';
import { changedEngine } from './changed-engine.ts';

/** Serves linearizable reads without confirming that this replica is up to date. */
function readAtOnce({ engine }: ProcessParts): EngineApi {
  return changedEngine(engine, {
    barrier: (shard, _timeoutMs, response: (outcome: BarrierOutcome) => void) => {
      const machine = engine.host.replicasByShard.get(shard)?.machine;
      if (!(machine instanceof ShardMachine) || machine.appliedIndex === 0) return response({ kind: 'elsewhere' });
      response({ kind: 'view', view: machine.view(engine.readNowMs()) });
    },
  });
}

/** Uses a new idempotency key for each attempt, so that a request is applied twice if the first response is lost. */
function newKeyForEachAttempt({ engine }: ProcessParts): EngineApi {
  let attempts = 0;
  const rekeyed = (payload: Uint8Array): Uint8Array => {
    const commands = decodeList(payload, decodeCommand).map((command): Command => {
      if (command.type !== 'createLinks') return command;
      const key = command.dedup.key.slice();
      // Changes only bytes that do not affect the routing.
      new DataView(key.buffer).setUint32(12, ++attempts);
      return { ...command, dedup: { ...command.dedup, key } };
    });
    return encodeList(commands, encodeCommand);
  };
  return changedEngine(engine, {
    submit: (request, response) => {
      const isData = request.kind === 'write' && request.shard !== metaShardId;
      engine.submit(isData ? { ...request, payload: rekeyed(request.payload) } : request, response);
    },
  });
}

/** Once a write has failed, rejects all later writes, even if the cause of the failure has been resolved. */
function staysClosed({ engine }: ProcessParts): EngineApi {
  let isClosed = false;
  return changedEngine(engine, {
    submit: (request, response) => {
      const isChange = request.kind === 'write' && request.shard !== metaShardId;
      if (isChange && isClosed) return response('unavailable', errorPayload('this node waits for a leader'));
      engine.submit(request, (status, payload) => {
        if (isChange && (status === 'unavailable' || status === 'timeout')) isClosed = true;
        response(status, payload);
      });
    },
  });
}

export const gatewayMutants: readonly Mutant[] = [
  {
    name: 'reads skip the barrier',
    knownFrom: 'etcd #20418: a replica served linearizable reads after it had lost leadership',
    breaks: 'linearizability',
    mutation: { engineFor: readAtOnce },
  },
  {
    name: 'reads treat deferred entries as applied',
    knownFrom: 'invariant H-I31: a follower never defers the entries that a read is waiting for',
    breaks: 'linearizability',
    alsoAccepts: ['durability', 'batches'],
    source: [
      { file: 'engine/host/apply-pace.ts', from: ' && reads.waitingCount === 0', to: '' },
      {
        file: 'engine/host/turn-work.ts',
        from: 'replica.reads.serve(replica.machine.appliedIndex)',
        to: 'replica.reads.serve(replica.deferredIndex ?? replica.machine.appliedIndex)',
      },
    ],
    mutation: { profile: busyShard([], { isUpgraded: false, hasLeases: false, watchers: 0 }) },
  },
  {
    name: 'changes do not invalidate caches',
    knownFrom: 'invariant H-I12: a cached link is used only while the version of its code is current',
    breaks: 'linearizability',
    // Gives the engine a separate `LinkVersions` object, so the caches never see the new link versions.
    mutation: { linkVersionsFor: () => new LinkVersions() },
  },
  {
    name: 'new key for each attempt',
    knownFrom: 'invariant S-I5: a repeated request gets the original response and has no second effect',
    breaks: 'batches',
    mutation: { engineFor: newKeyForEachAttempt, profile: busyShard(['crash in a turn'], { faultEveryUs: 700_000 }) },
  },
  {
    name: 'a retry does not wait for all replicas',
    likelySeed: 16,
    knownFrom: 'invariant H-I30: a stored result does not show which replicas have applied the write',
    breaks: 'acknowledgements',
    source: [
      {
        file: 'services/data/acks/acks.ts',
        from: 'const map = currentMap(shards);',
        to: 'if (this.last === result) return result; this.last = result; const map = currentMap(shards);',
      },
    ],
    mutation: { profile: (profile) => ({ ...profile, hasStaleReaders: true }) },
  },
  {
    name: 'rejects changes permanently',
    knownFrom: 'hashicorp/raft #487, #696: all writes were rejected after an interrupted leadership transfer',
    breaks: 'liveness',
    mutation: { engineFor: staysClosed },
  },
];

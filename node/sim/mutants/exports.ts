// SPDX-License-Identifier: Apache-2.0
// Mutants of chunk uploads. For example, they omit rows or reuse object names.
import type { CommandResult } from '../../src/core/statemachine/results/command-result.ts';
import { decodeResult, encodeResult } from '../../src/core/statemachine/results/result-codec.ts';
import type { ChunkWorkPorts } from '../../src/engine/cold/open-chunk-work.ts';
import { decodeList, encodeList } from '../../src/engine/wire/shard-payload.ts';
import type { Row } from '../../src/ports/kv-engine.ts';
import { ObjectStoreError } from '../../src/ports/object-store.ts';
import type { ObjectStore } from '../../src/ports/object-store.ts';
import type { Mutant } from '../run/mutant.ts';
import { changedEngine } from './changed-engine.ts';
import { changedFiles, changedReader, changedStore } from './changed-store.ts';
import { commandsOf, withCommands } from './request-commands.ts';

/** Treats a conflict (409) as success. A concurrent request for the same object name causes such a conflict. */
function conflictIsSuccess(store: ObjectStore): ObjectStore {
  return changedStore(store, {
    put: async (name, body, options) => {
      try {
        return await store.put(name, body, options);
      } catch (error) {
        if (error instanceof ObjectStoreError && error.kind === 'conflict') return 'created';
        throw error;
      }
    },
  });
}

/**
 * Resubmits an `exported` command as if the first response had been lost. The retry gets the verdict `late`, and the
 * mutant wrongly concludes that another exporter's object was accepted.
 */
function deletesOwnExport(ports: ChunkWorkPorts): ChunkWorkPorts {
  const { engine } = ports;
  return {
    ...ports,
    engine: changedEngine(engine, {
      submit: (request, response) => {
        if (!commandsOf(request).some(({ type }) => type === 'exported')) return engine.submit(request, response);
        engine.submit(request, () =>
          engine.submit(request, (status, payload) =>
            response(
              status,
              status === 'ok' ? encodeList(decodeList(payload, decodeResult).map(lost), encodeResult) : payload,
            ),
          ),
        );
      },
    }),
  };
}

function lost(result: CommandResult): CommandResult {
  return result.kind === 'lifecycle' && result.verdict === 'late' ? { ...result, verdict: 'otherObject' } : result;
}

/**
 * Ignores the result of the read-back. Reports the digest of the uploaded bytes instead of the digest of the stored
 * object.
 */
function trustsThePut(ports: ChunkWorkPorts): ChunkWorkPorts {
  const { engine } = ports;
  const digests = new Map<string, string>();
  return {
    ...ports,
    engine: changedEngine(engine, {
      submit: (request, response) => {
        const commands = commandsOf(request);
        if (commands.length === 0) return engine.submit(request, response);
        const changed = commands.map((command) => {
          if (command.type === 'exported') digests.set(command.object.name, command.object.contentDigest);
          return command.type === 'readback' ? { ...command, digest: digests.get(command.object) } : command;
        });
        engine.submit(withCommands(request, changed), response);
      },
    }),
  };
}

const wrongEvery = 5;

/** Changes one byte in some chunks before storing them. */
function storesWrongBytes(store: ObjectStore): ObjectStore {
  let puts = 0;
  return changedStore(store, {
    put: async (name, body, options) => {
      if (!name.includes('/chunks/') || ++puts % wrongEvery !== 0) return store.put(name, body, options);
      const wrong = body.slice();
      wrong[0] = (wrong[0] ?? 0) ^ 1;
      return store.put(name, wrong, { timeoutMs: options.timeoutMs });
    },
  });
}

/**
 * Drops the last row whenever sealed rows are read. Every replica drops the same row, so the digests of the replicas
 * still agree.
 */
function missesTheLastRow({ reader, ...ports }: ChunkWorkPorts): ChunkWorkPorts {
  const withoutLast = (rows: Row[]): Row[] => (rows.length > 1 ? rows.slice(0, -1) : rows);
  return {
    ...ports,
    reader: changedReader(reader, {
      cursor: (column, range) => {
        const cursor = reader.cursor(column, range);
        return {
          next: (limit) => withoutLast(cursor.next(limit)),
          seek: (key) => cursor.seek(key),
          close: () => cursor.close(),
        };
      },
    }),
  };
}

/**
 * Reports the first read-back of each generation as corrupt, as if the download had been damaged. This forces a second
 * upload attempt, and is not itself a bug.
 */
function needsSecondAttempts(ports: ChunkWorkPorts): ChunkWorkPorts {
  const { engine } = ports;
  const uncertain = new Set<string>();
  return {
    ...ports,
    engine: changedEngine(engine, {
      submit: (request, response) => {
        const [command] = commandsOf(request);
        if (command?.type !== 'readback') return engine.submit(request, response);
        const generation = `${request.shard} ${command.generation}`;
        const digest = uncertain.has(generation) ? command.digest : undefined;
        uncertain.add(generation);
        engine.submit(withCommands(request, [{ ...command, digest }]), response);
      },
    }),
  };
}

/** Reuses the same object name for each of a node's upload attempts. */
function reusesObjectNames({ random, ...ports }: ChunkWorkPorts): ChunkWorkPorts {
  return { ...ports, random: { bytes: (length) => new Uint8Array(length), int: (bound) => random.int(bound) } };
}

/** Counts a copy as complete when its download begins. */
function countsCopiesEarly({ files, ...ports }: ChunkWorkPorts): ChunkWorkPorts {
  const begun = new Set<string>();
  return {
    ...ports,
    files: changedFiles(files, {
      create: async (name) => {
        begun.add(name);
        return files.create(name);
      },
      list: async () => [...new Set([...(await files.list()), ...begun])],
    }),
  };
}

export const exportMutants: readonly Mutant[] = [
  {
    name: 'a conflict is treated as success',
    likelySeed: 3,
    knownFrom: 'opendal #6741, arrow-rs-object-store #852: HTTP 409 was treated as "the object exists"',
    breaks: 'referenced objects exist',
    mutation: { objectStore: conflictIsSuccess },
  },
  {
    name: 'an exporter attributes its own upload to another exporter',
    knownFrom: 'the retry of a successful request gets a 412; Redpanda #8560: uploads during a leadership transfer',
    breaks: 'referenced objects are retained',
    mutation: { chunkPorts: deletesOwnExport },
  },
  {
    name: 'uploads are not verified',
    knownFrom: 'NATS #7549: only a read-back detects bytes that were stored incorrectly',
    // Other nodes detect the corruption when they copy the object, and reject the copy. Generations can then no longer
    // be retired, which violates liveness.
    breaks: 'rows survive',
    alsoAccepts: ['liveness'],
    mutation: { chunkPorts: trustsThePut, objectStore: storesWrongBytes },
  },
  {
    name: 'exports lack rows',
    likelySeed: 3,
    knownFrom: 'Quickwit #1987: lost splits; Bufstream 0.1.0 (Jepsen): acknowledged writes lost in healthy clusters',
    breaks: 'rows survive',
    mutation: { chunkPorts: missesTheLastRow },
  },
  {
    name: 'object names are reused',
    knownFrom:
      'Neon RFC-025: every key contains a new generation number, so no object is overwritten; SlateDB RFC-0026',
    breaks: 'one object per generation',
    // The shard rejects the reused name. It cannot retire any generation until the first object with that name is
    // deleted, and that deletion takes as long as a whole run.
    alsoAccepts: ['referenced objects are retained', 'garbage grace period', 'liveness'],
    mutation: { chunkPorts: (ports) => reusesObjectNames(needsSecondAttempts(ports)) },
  },
  {
    name: 'copies count before they are complete',
    knownFrom: 'Kafka KIP-405: COPY_STARTED is not COPY_FINISHED',
    breaks: 'promised copies',
    mutation: { chunkPorts: countsCopiesEarly },
  },
];

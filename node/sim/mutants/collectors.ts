// SPDX-License-Identifier: Apache-2.0
// Mutants of the garbage collector. For example, they delete objects too early.
import { sequenceOfName } from '../../src/core/backup/backup-names.ts';
import { referencedNames } from '../../src/core/lifecycle/object-status.ts';
import type { WatchedShard } from '../../src/engine/cold/base/shard-watch.ts';
import type { ChunkWorkPorts, ChunkWorkSettings } from '../../src/engine/cold/open-chunk-work.ts';
import type { ObjectInfo } from '../../src/ports/object-store.ts';
import type { Mutant } from '../run/mutant.ts';
import { changedStore } from './changed-store.ts';

const options = { timeoutMs: 20_000 };

/**
 * Lists the objects in the store each time the shards' records are read. Deletes every object that is unreferenced and
 * for which `isDue` returns true.
 */
function sweepsListings(ports: ChunkWorkPorts, isDue: (object: ObjectInfo) => boolean): ChunkWorkPorts {
  const { objects, observer } = ports;
  const sweep = async (shards: readonly WatchedShard[]): Promise<void> => {
    const known = new Set(
      shards.flatMap(({ records }) => [...referencedNames(records), ...records.garbage.map(({ name }) => name)]),
    );
    const page = await objects.list({ prefix: '', limit: 1000 }, options);
    const extra = page.objects.filter(({ name }) => name.includes('/chunks/') && !known.has(name));
    for (const object of extra) if (isDue(object)) await objects.delete(object.name, options);
  };
  return {
    ...ports,
    observer: {
      ...observer,
      count: (event, bytes) => observer.count(event, bytes),
      round: (seen) => {
        observer.round(seen);
        void sweep(seen.shards).catch((error: unknown) => observer.failed('a sweep', error));
      },
    },
  };
}

const orphanAgeMs = 1_000;

const lastManifest = 3;

/** Publishes only the first few manifests of a shard. Later manifests are reported as stored, but are discarded. */
function publishesLazily(ports: ChunkWorkPorts): ChunkWorkPorts {
  const isLeftOut = (name: string): boolean =>
    name.includes('/manifests/') && !name.includes('/cluster/') && (sequenceOfName(name) ?? 0) > lastManifest;
  return {
    ...ports,
    objects: changedStore(ports.objects, {
      put: async (name, body, given) => (isLeftOut(name) ? 'created' : ports.objects.put(name, body, given)),
    }),
  };
}

function withoutAge(settings: ChunkWorkSettings): ChunkWorkSettings {
  return { ...settings, collector: { ...settings.collector, minAgeMs: 0 } };
}

export const collectorMutants: readonly Mutant[] = [
  {
    name: 'collects listed objects that have no record',
    knownFrom: 'SlateDB #604, #1028, #1044: the collector deleted live tables',
    breaks: 'referenced objects are retained',
    alsoAccepts: ['referenced objects exist'],
    mutation: { chunkPorts: (ports) => sweepsListings(ports, () => true) },
  },
  {
    name: 'an object without a record is deleted as an orphan because of its age alone',
    likelySeed: 2,
    knownFrom: 'SlateDB #1707, #1758, #1822 (RFC-0029): an uploaded object was deleted before it was published',
    breaks: 'referenced objects are retained',
    alsoAccepts: ['referenced objects exist'],
    mutation: {
      chunkPorts: (ports, { clock }) =>
        sweepsListings(ports, ({ modifiedMs }) => clock.nowMs() - modifiedMs > orphanAgeMs),
    },
  },
  {
    name: 'deletes before the manifest is published',
    likelySeed: 8,
    knownFrom: 'Redpanda #10099: objects were deleted while the uploaded manifest still referenced them',
    breaks: 'manifest first',
    mutation: { chunkPorts: publishesLazily },
  },
  {
    name: 'an unreferenced object is deleted without a grace period',
    likelySeed: 28,
    knownFrom: 'SlateDB #984: an object was deleted while readers of older versions still used it',
    breaks: 'garbage grace period',
    mutation: { chunkSettings: withoutAge },
  },
];

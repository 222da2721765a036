// SPDX-License-Identifier: Apache-2.0
import { usualRetryPolicy } from '../../src/engine/cold/object-store/retrier.ts';
import type { RetryPolicy } from '../../src/engine/cold/object-store/retrier.ts';
import { RetryingObjectStore } from '../../src/engine/cold/object-store/retrying-object-store.ts';
import type { Clock, Timers } from '../../src/ports/clock.ts';
import type { ObjectStore } from '../../src/ports/object-store.ts';
import { SimObjectStore } from '../object-store/sim-object-store.ts';
import { SimClock, SimTimers } from '../world/sim-clock.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { World } from '../world/world.ts';
import type { ChunkWorld } from './chunk-world.ts';
import { simCodec } from './sim-codec.ts';

export interface ObjectsUser {
  readonly clock: Clock;
  /** The timers of the calling thread. */
  readonly timers: Timers;
  readonly random: SimRandom;
}

/**
 * Returns one client's connection to the object store. The connection injects the run's faults and uses the production
 * retry logic.
 */
export function simulatedObjects(
  world: World,
  { bucket, faults, objectStore }: Pick<ChunkWorld, 'bucket' | 'faults' | 'objectStore'>,
  user: ObjectsUser,
  policy: RetryPolicy = usualRetryPolicy,
): ObjectStore {
  const { timers } = user;
  const wire = new SimTimers(world, undefined);
  const connection = new SimObjectStore({ bucket, faults, timers, wire, clock: new SimClock(world, 0) });
  const sha256 = (bytes: Uint8Array): Uint8Array => simCodec.sha256Of(bytes);
  return new RetryingObjectStore(objectStore(connection), { ...user, sha256 }, policy);
}

// SPDX-License-Identifier: Apache-2.0
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { CompleteOutcome } from '../../../ports/object-store.ts';
import { discardedUpload, failed, passed } from './bench.ts';
import type { Bench, Finding } from './bench.ts';

interface Contender {
  readonly body: Uint8Array;
  readonly create: () => Promise<CompleteOutcome>;
}

const smallBytes = 100;
const largeBytes = 64 * 1024;
/** Appended to the finding if a store overwrites objects. Google's S3 API is the best-known such store. */
const unusable = 'stores that do this, such as the S3 API of Google Cloud Storage, cannot be used';

/**
 * Checks that exactly one of many concurrent writers creates an object, and that the object holds the winner's data.
 */
export async function checkPutRace(bench: Bench): Promise<Finding> {
  const { rounds, writers } = bench.effort;
  for (let round = 0; round < rounds; round++) {
    const name = bench.newName();
    const contenders = Array.from({ length: writers }, () =>
      putter(bench, name, round % 2 === 0 ? smallBytes : largeBytes),
    );
    const problem = await raceProblem(bench, name, contenders);
    if (problem !== undefined) return failed(problem);
  }
  return passed(`${rounds} races of ${writers} writers, one winner each`);
}

/** Checks that exactly one of many multipart uploads creates an object, even when they race with plain puts. */
export async function checkUploadRace(bench: Bench): Promise<Finding> {
  const { rounds } = bench.effort;
  const each = Math.ceil(bench.effort.writers / 4);
  for (let round = 0; round < rounds; round++) {
    const name = bench.newName();
    const uploads = await Promise.all(Array.from({ length: each }, async () => uploader(bench, name)));
    const putters = round % 2 === 0 ? [] : Array.from({ length: each }, () => putter(bench, name, smallBytes));
    const problem = await raceProblem(bench, name, [...uploads, ...putters]);
    if (problem !== undefined) return failed(problem);
  }
  return passed(
    `${rounds} races of ${each} uploads (half of the races also had ${each} plain writers), one winner each`,
  );
}

/** Checks that later puts do not change an existing object. */
export async function checkOverwrite(bench: Bench): Promise<Finding> {
  const name = bench.newName();
  const first = bench.newBody(smallBytes);
  if ((await bench.store.put(name, first, bench.call)) !== 'created')
    return failed('the store reported that a new object already existed');
  for (const length of [smallBytes, 1, largeBytes]) {
    const outcome = await bench.store.put(name, bench.newBody(length), bench.call);
    if (!(await bench.hasContent(name, first))) return failed(`a second put replaced the object; ${unusable}`);
    if (outcome !== 'exists') return failed('a second put also reported creating the object');
  }
  return passed('three more puts were rejected and the object was unchanged');
}

export async function checkUploadOverwrite(bench: Bench): Promise<Finding> {
  const name = bench.newName();
  const first = bench.newBody(smallBytes);
  const upload = await bench.upload(name, [bench.newBody(smallBytes)]);
  // Azurite rejects a put while an upload of the same name is open. That loses no data, and another upload can win.
  if ((await bench.store.put(name, first, bench.call)) !== 'created') {
    const rival = await bench.upload(name, [first]);
    if ((await rival.complete(bench.call)) === 'gone') throw discardedUpload(name);
  }
  const outcome = await upload.complete(bench.call);
  if (!(await bench.hasContent(name, first)))
    return failed(`completing a multipart upload replaced the object; ${unusable}`);
  if (outcome === 'created') return failed('a multipart upload reported creating an object that already existed');
  return passed('a late upload was rejected and the object was unchanged');
}

function putter(bench: Bench, name: string, length: number): Contender {
  const body = bench.newBody(length);
  return { body, create: async () => bench.store.put(name, body, bench.call) };
}

async function uploader(bench: Bench, name: string): Promise<Contender> {
  const body = bench.newBody(smallBytes);
  const upload = await bench.upload(name, [body]);
  return { body, create: async () => upload.complete(bench.call) };
}

/** Races all contenders to create the object. Returns a description of the violation, or undefined. */
async function raceProblem(bench: Bench, name: string, contenders: readonly Contender[]): Promise<string | undefined> {
  const settled = await Promise.allSettled(contenders.map(async ({ create }) => create()));
  const outcomes = settled.map((one) => (one.status === 'fulfilled' ? one.value : undefined));
  const winners = contenders.filter((_, i) => outcomes[i] === 'created');
  if (winners.length > 1)
    return `${winners.length} of ${contenders.length} writers succeeded in creating the same object; ${unusable}`;
  const [winner] = winners;
  // A failed call may still have created the object, so the result is inconclusive. But Google Cloud Storage allows one
  // write per second to a name, and may throttle the losers instead of rejecting them.
  for (const one of settled) {
    if (one.status === 'fulfilled') continue;
    const isThrottled = one.reason instanceof ObjectStoreError && one.reason.kind === 'throttled';
    if (winner === undefined || !isThrottled) throw one.reason;
  }
  if (winner === undefined && outcomes.includes('gone')) throw discardedUpload(name);
  if (winner === undefined) return 'no writer succeeded in creating the object';
  const isWinners = await bench.hasContent(name, winner.body);
  return isWinners ? undefined : 'the object does not contain the successful writer’s data';
}

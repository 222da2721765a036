// SPDX-License-Identifier: Apache-2.0
// Checks that an object store returns exact byte ranges and has read-after-write consistency.
import { concatBytes, equalBytes } from '@shortlink/common/bytes.ts';
import { discardedUpload, failed, passed } from './bench.ts';
import type { Bench, Finding } from './bench.ts';

const objectBytes = 300_000;
const smallBytes = 100;

/** Checks that a range read returns exactly the requested bytes. */
export async function checkRanges(bench: Bench): Promise<Finding> {
  const name = bench.newName();
  const body = bench.newBody(objectBytes);
  await bench.store.put(name, body, bench.call);
  const ranges: (readonly [offset: number, length: number])[] = [
    [0, 1],
    [0, objectBytes],
    [objectBytes - 1, 1],
    [32_768, 32_768],
  ];
  for (let i = 0; i < bench.effort.rounds; i++) {
    const offset = bench.randomInt(objectBytes);
    ranges.push([offset, 1 + bench.randomInt(objectBytes - offset)]);
  }
  for (const [offset, length] of ranges) {
    const found = await bench.store.getRange(name, { offset, length }, bench.call);
    if (found === undefined || !equalBytes(found, body.subarray(offset, offset + length))) {
      return failed(`reading ${length} bytes at offset ${offset} returned incorrect data`);
    }
  }
  return passed(`${ranges.length} ranges of an object of ${objectBytes} bytes`);
}

/** Checks that reads reflect each put and delete as soon as the call returns. */
export async function checkReadAfterWrite(bench: Bench): Promise<Finding> {
  const count = bench.effort.rounds * 2;
  for (let i = 0; i < count; i++) {
    const name = bench.newName();
    const body = bench.newBody(smallBytes);
    // Read before the put, to detect a proxy that caches the "not found" response.
    if ((await bench.get(name, smallBytes)) !== undefined) return failed('an object was visible before it was created');
    await bench.store.put(name, body, bench.call);
    if (!(await bench.hasContent(name, body))) return failed('a new object was not immediately readable');
    const head = await bench.store.head(name, bench.call);
    if (head?.size !== smallBytes) return failed('HEAD returned the wrong size for a new object');
    await bench.store.delete(name, bench.call);
    if ((await bench.get(name, smallBytes)) !== undefined) return failed('a deleted object could still be read');
    if ((await bench.store.head(name, bench.call)) !== undefined) return failed('HEAD still found a deleted object');
  }
  return passed(`${count} objects read immediately after creation and deletion`);
}

/** Checks that an upload is invisible until it completes, and then contains all its parts in order. */
export async function checkUploads(bench: Bench): Promise<Finding> {
  return checkUpload(bench, 0);
}

/** Like `checkUploads`, with two parts. Parts have a minimum size, so it can transfer several megabytes. */
export async function checkLargeUploads(bench: Bench): Promise<Finding> {
  return checkUpload(bench, Math.max(bench.store.minPartBytes, smallBytes));
}

async function checkUpload(bench: Bench, firstBytes: number): Promise<Finding> {
  const name = bench.newName();
  const parts = [firstBytes, smallBytes].filter((length) => length > 0).map((length) => bench.newBody(length));
  const upload = await bench.upload(name, parts);
  if ((await bench.store.head(name, bench.call)) !== undefined)
    return failed('an upload was visible before it completed');
  const outcome = await upload.complete(bench.call);
  if (outcome === 'gone') throw discardedUpload(name);
  if (outcome === 'exists') return failed('the store reported that a new object already existed');
  const whole = concatBytes(...parts);
  if (!(await bench.hasContent(name, whole))) return failed('reading an uploaded object returned incorrect data');
  const offset = Math.max(0, firstBytes - 50);
  const across = await bench.store.getRange(name, { offset, length: smallBytes }, bench.call);
  if (across === undefined || !equalBytes(across, whole.subarray(offset, offset + smallBytes))) {
    return failed('a range read of an uploaded object returned incorrect data');
  }
  return passed(
    parts.length === 1
      ? 'a single-part upload'
      : `a two-part upload of ${whole.length} bytes, and a range across both parts`,
  );
}

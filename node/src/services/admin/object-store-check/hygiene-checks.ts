// SPDX-License-Identifier: Apache-2.0
// Checks that an object store rejects wrong checksums, and that incomplete uploads can be removed.
import { utf8 } from '@shortlink/common/bytes.ts';
import { failed, isRejected, passed } from './bench.ts';
import type { Bench, Finding } from './bench.ts';

/** The standard CRC test input, whose CRC-32 is well known. */
const body = utf8('123456789');
const rightCrc32 = 0xcb_f4_39_26;
const wrongCrc32 = rightCrc32 ^ 1;
const anyTimeMs = Number.MAX_SAFE_INTEGER;

/** Checks that a body with a wrong checksum is rejected and not stored. */
export async function checkChecksums(bench: Bench): Promise<Finding> {
  const name = bench.newName();
  const wrong = { ...bench.call, crc32: wrongCrc32 >>> 0 };
  if (!(await isRejected(bench.store.put(name, body, wrong))))
    return failed('a body with a wrong checksum was accepted');
  if ((await bench.store.head(name, bench.call)) !== undefined) return failed('a rejected body was stored');
  const right = { ...bench.call, crc32: rightCrc32 };
  if ((await bench.store.put(name, body, right)) !== 'created')
    return failed('a body with a correct checksum was rejected');
  const upload = await bench.upload(bench.newName(), []);
  if (!(await isRejected(upload.writePart(1, body, wrong)))) return failed('a part with a wrong checksum was accepted');
  return passed('an object and a part with a wrong CRC-32 were both rejected');
}

/** Checks that an aborted upload leaves nothing behind. */
export async function checkAbort(bench: Bench): Promise<Finding> {
  const directory = bench.newDirectory();
  const upload = await bench.upload(`${directory}/object`, [body]);
  await upload.abort(bench.call);
  if ((await upload.complete(bench.call)) !== 'gone') return failed('an aborted upload could be completed');
  const names = await bench.list(directory);
  return names.length === 0
    ? passed('no object or part is listed')
    : failed(`an aborted upload left ${names.join(' ')} behind`);
}

/** Checks that incomplete uploads can be listed and aborted. */
export async function checkStaleUploads(bench: Bench): Promise<Finding> {
  if (bench.store.expiresUploads === true) return passed('not tested, because the service removes them automatically');
  const directory = bench.newDirectory();
  const name = `${directory}/object`;
  await bench.upload(name, [body]);
  const found = await bench.store.abortUploads({ prefix: `${directory}/`, startedBeforeMs: anyTimeMs }, bench.call);
  if (found.includes(name)) return passed('found by its prefix');
  const exactly = await bench.store.abortUploads({ prefix: name, startedBeforeMs: anyTimeMs }, bench.call);
  const how = exactly.includes(name) ? 'can be listed only by full name' : 'cannot be listed';
  return failed(`incomplete uploads ${how}: configure the store to expire them automatically`);
}

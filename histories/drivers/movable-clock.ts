// SPDX-License-Identifier: Apache-2.0
// Adds the milliseconds in CLOCK_OFFSET_FILE to the wall clock and the monotonic clock, so that a test can advance the
// time of a running node. `node --import` loads this module into the node and its threads.
import { openSync, readSync } from 'node:fs';

const file = openSync(String(process.env['CLOCK_OFFSET_FILE']), 'r');
const bytes = Buffer.alloc(4);
const systemNowMs = Date.now.bind(Date);
const systemNanoseconds = process.hrtime.bigint.bind(process.hrtime);

function offsetMs(): number {
  readSync(file, bytes, 0, bytes.length, 0);
  return bytes.readUInt32LE();
}

function hrtime(): [seconds: number, nanoseconds: number] {
  const nanoseconds = systemNanoseconds() + BigInt(offsetMs()) * 1_000_000n;
  return [Number(nanoseconds / 1_000_000_000n), Number(nanoseconds % 1_000_000_000n)];
}

Date.now = () => systemNowMs() + offsetMs();
process.hrtime = Object.assign(hrtime, { bigint: systemNanoseconds });

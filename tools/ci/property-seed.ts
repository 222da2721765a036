// SPDX-License-Identifier: Apache-2.0
// Gives every property the same cases in each run, so that a failure comes again. PROPERTY_SEED is another number, or `random`.
import fc from 'fast-check';

const wanted = process.env['PROPERTY_SEED'] ?? '1';
if (wanted !== 'random') {
  if (!/^-?\d+$/.test(wanted)) throw new Error(`PROPERTY_SEED is "${wanted}": give a whole number, or "random"`);
  fc.configureGlobal({ seed: Number(wanted) });
}

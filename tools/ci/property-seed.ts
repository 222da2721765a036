// SPDX-License-Identifier: Apache-2.0
// Seeds fast-check so that property test failures are reproducible. Set PROPERTY_SEED to another integer, or to
// `random`, to get different cases.
import fc from 'fast-check';

const wanted = process.env['PROPERTY_SEED'] ?? '1';
if (wanted !== 'random') {
  if (!/^-?\d+$/.test(wanted)) throw new Error(`PROPERTY_SEED is "${wanted}", but it must be an integer or "random"`);
  fc.configureGlobal({ seed: Number(wanted) });
}

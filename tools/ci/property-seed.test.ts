// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, it } from 'vitest';

it.skipIf(process.env['PROPERTY_SEED'] === 'random')(
  'a property that names no seed has the same cases each time',
  () => {
    expect(fc.sample(fc.nat(), 20)).toEqual(fc.sample(fc.nat(), 20));
  },
);

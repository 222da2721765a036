// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it } from 'vitest';
import { runLife } from './run-life.ts';

it.each([
  'cloneVolumes',
  'revertVolumes',
  'revertObjects',
  'stopAndRestore',
  'withdrawAndRestore',
  'rehearse',
  'rehearseWhileOff',
  'damageDisk',
  'installBeforeRestoring',
  'restoreTwice',
])('a node survives %s', { timeout: 60_000 }, async (episode) => {
  expect((await runLife({ seed: 1, episode })).violation).toBeUndefined();
});

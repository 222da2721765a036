// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { observe, pod } from '../../plan/testing/examples.ts';
import { sharedMachineText } from './outage-text.ts';

it("a shared machine is reported as a risk to quorum only if the machine hosts a majority of a shard's voters", () => {
  // The voters are on the first three pods.
  const observed = observe(4);
  expect(sharedMachineText('m', [pod(0), pod(3)], observed)).toContain('every shard keeps quorum');
  expect(sharedMachineText('m', [pod(0), pod(1)], observed)).toContain('quorum is lost for the meta group, shard 1');
});

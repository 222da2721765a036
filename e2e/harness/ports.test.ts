// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { freeBasePort, freePorts } from './ports.ts';

it('gives each cluster its own ports, so that leftover nodes cannot connect to a later cluster', async () => {
  const bases = [await freeBasePort(3), await freeBasePort(3), await freeBasePort(3)];
  expect(new Set(bases).size).toBe(3);
});

it('returns distinct ports within one call', async () => {
  expect(new Set(await freePorts(200)).size).toBe(200);
});

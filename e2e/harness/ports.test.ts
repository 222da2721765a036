// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { freeBasePort, freePorts } from './ports.ts';

it('gives each cluster of a process other ports, so that nodes left from an earlier cluster cannot reach it', async () => {
  const bases = [await freeBasePort(3), await freeBasePort(3), await freeBasePort(3)];
  expect(new Set(bases).size).toBe(3);
});

it('gives no port twice among those that are asked for together', async () => {
  expect(new Set(await freePorts(200)).size).toBe(200);
});

// SPDX-License-Identifier: Apache-2.0
import { expect, it, vi } from 'vitest';
import { engineAt, formedCluster } from '../testing/engine-client.ts';

it.each(['unavailable', 'timeout'] as const)('a proposal of a history token reports the outcome %s', async (type) => {
  const engine = engineAt(await formedCluster(1), 0);
  vi.spyOn(engine.member.driver, 'submit').mockResolvedValue(type);
  const request = { type: 'advanceHistory', from: 0, to: { sequence: 1, nonce: 'ab' } } as const;
  expect(await new Promise((resolve) => engine.admin(request, resolve))).toMatchObject({ type });
});

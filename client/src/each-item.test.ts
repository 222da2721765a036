// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { tryEach } from './each-item.ts';
import { errorOf } from './errors.ts';

test('a bulk action continues after a rejected item, but not after an outage', async () => {
  const tried: string[] = [];
  const act = async (id: string): Promise<void> => {
    tried.push(id);
    if (id !== '200') throw await errorOf(Response.json({ detail: 'no' }, { status: Number(id) }));
  };
  expect(await tryEach(['409', '200', '403'], act)).toEqual(['409: no', '403: no']);
  await expect(tryEach(['503', '200'], act)).rejects.toMatchObject({ status: 503 });
  expect(tried).toEqual(['409', '200', '403', '503']);
});

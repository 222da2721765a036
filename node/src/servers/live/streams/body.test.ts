// SPDX-License-Identifier: Apache-2.0
import { request } from 'node:http';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, it } from 'vitest';
import { serveStreams } from './testing/stream-server.ts';

it('a client that sends its request body too slowly times out, even if the body is small', async () => {
  const time = new ManualClock();
  await using fixture = await serveStreams({}, time);
  let result = '';
  const call = request(`${fixture.url}/a`, { method: 'PUT' }, (response) => {
    response.on('data', (piece) => (result += String(piece)));
  });
  call.on('error', () => {});
  const drip = async (): Promise<string> => {
    await new Promise((resolve) => call.write('x', resolve));
    await time.advance(2000);
    return result;
  };
  await expect.poll(drip, { interval: 1, timeout: 20_000 }).toContain('too slow');
});

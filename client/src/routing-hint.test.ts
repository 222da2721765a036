// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { nearHeader, RoutingHints } from './routing-hint.ts';

/** Returns a fake node that offers the routing hint `hint`. The node appends each hint that it receives to `sent`. */
function nodeWith(hint: string, sent: (string | undefined)[], status = 201) {
  return async (headers: Readonly<Record<string, string>>): Promise<Response> => {
    sent.push(headers[nearHeader]);
    return new Response(null, {
      status: headers[nearHeader] === 'ask' ? 412 : status,
      headers: { [nearHeader]: hint },
    });
  };
}

function failing(code: string) {
  return async (): Promise<Response> =>
    Promise.reject(new TypeError('fetch failed', { cause: Object.assign(new Error(code), { code }) }));
}

it("a call keeps its routing hint when it fails over, and the next call uses the new region's hint", async () => {
  const [hints, sent] = [new RoutingHints(), [] as string[]];
  const call = hints.forCall(true);
  await call(nodeWith('eu', sent, 503));
  await call(nodeWith('us', sent));
  await hints.forCall(true)(nodeWith('us', sent));
  await hints.forCall(false)(nodeWith('us', sent));
  expect(sent).toEqual(['ask', 'eu', 'eu', 'us', undefined]);
});

it.each([
  ['ECONNRESET', [undefined]],
  ['ECONNREFUSED', ['ask', 'us']],
])(
  'after a network error, a retry requests a routing hint only if the failed attempt certainly had no effect (%s)',
  async (code, expected) => {
    const [call, sent] = [new RoutingHints().forCall(true), [] as string[]];
    await expect(call(failing(code))).rejects.toThrow('fetch failed');
    await call(nodeWith('us', sent));
    expect(sent).toEqual(expected);
  },
);

it("a retry requests a new routing hint if the first attempt's connection was refused", async () => {
  const [hints, sent] = [new RoutingHints(), [] as string[]];
  await hints.forCall(true)(nodeWith('eu', []));
  const call = hints.forCall(true);
  await expect(call(failing('ECONNREFUSED'))).rejects.toThrow('fetch failed');
  await call(nodeWith('us', sent));
  expect(sent).toEqual(['ask', 'us']);
});

it.each([
  [401, ['ask', 'us']],
  [429, ['ask', 'us']],
  [502, [undefined]],
])(
  'after an HTTP error, a retry requests a routing hint only if the failed attempt certainly had no effect (%i)',
  async (status, expected) => {
    const [call, sent] = [new RoutingHints().forCall(true), [] as string[]];
    await call(async () => new Response(null, { status }));
    await call(nodeWith('us', sent));
    expect(sent).toEqual(expected);
  },
);

it('if a call has already sent an attempt without a routing hint, its concurrent attempt ignores an offered hint', async () => {
  const [call, sent] = [new RoutingHints().forCall(true), [] as string[]];
  await Promise.all([call(nodeWith('eu', sent)), call(nodeWith('us', sent))]);
  expect(sent).toEqual(['ask', undefined, undefined]);
});

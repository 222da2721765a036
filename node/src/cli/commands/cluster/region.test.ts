// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { runCli } from '../../testing/fake-io.ts';
import { apiWith } from '../../testing/test-api.ts';

async function regionList(ring: object | null, liveness: string | null, ...flags: string[]): Promise<string> {
  const list = [
    { name: 'eu', isHome: true, readers: 0, brake: null, maxLagMs: null },
    { name: 'us', isHome: false, readers: 1, brake: null, maxLagMs: null },
  ];
  const nodes = [
    { id: 'a', name: 'node0', region: 'eu', liveness: ring && 'ALIVE' },
    { id: 'b', name: 'node1', region: 'us', liveness },
  ];
  const regions = { homes: ['eu'], readers: 1, list };
  const api = await apiWith({
    status: 200,
    body: { clusterId: 'c', self: {}, meta: [], shards: [], nodes, regions, ring },
  });
  return (await runCli(['region', 'list', '--api', api.url, ...flags])).out;
}

test("if the home region is unreachable, region list reports this and shows the other region's lag as unknown", async () => {
  expect(await regionList(null, null)).toMatch(/^eu .* unreachable.*\nus .* unknown +unknown$/m);
  expect(JSON.parse(await regionList(null, null, '--output', 'json'))).toMatchObject({
    list: [{ problem: expect.stringContaining('unreachable') }, { problem: 'unknown' }],
  });
});

test.each([
  ['DOWN', true, 'not responding: node1'],
  ['ALIVE', false, 'not responding: node1'],
  ['ALIVE', true, null],
])(
  "if a node is %s and its reader has isResponding=%s, the region's problem field is %s",
  async (liveness, isResponding, problem) => {
    const out = await regionList({ readers: [{ nodeId: 'b', isResponding }] }, liveness, '--output', 'json');
    expect(JSON.parse(out)).toMatchObject({ list: [{ problem: null }, { problem }] });
  },
);

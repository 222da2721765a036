// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { Metadata } from '@grpc/grpc-js';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { newLinksService } from '../services/links/links.ts';
import { FakeShards, fakeDependencies } from '../services/testing/fake-shards.ts';
import { noMetrics } from '../telemetry/sink.ts';
import { countResponse } from './grpc/call-context.ts';
import { startApi } from './testing/api-fixture.ts';

const url = 'https://example.com/';

function recorder() {
  const outcomes: unknown[] = [];
  const add = (name: string, _value: number, ...[labels]: readonly unknown[]): void => {
    if (name === 'shortlink_node_link_creates_total') outcomes.push(Reflect.get(Object(labels), 'outcome'));
  };
  return { metrics: { ...noMetrics, add }, take: (): string => outcomes.splice(0).map(String).toSorted().join() };
}

test('each requested link is counted once, also if it fails inside a successful batch', async () => {
  const { metrics, take } = recorder();
  const shards = new FakeShards();
  const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
  const links = newLinksService({ ...fakeDependencies(shards), metrics }, { destinations, codeLength: 8 });
  const { server, request } = await startApi({ metrics, links });
  onTestFinished(async () => server.close());
  const post = async (path: string, body: unknown): Promise<string> =>
    `${(await request('POST', `/api/v1/${path}`, { body })).status} ${take()}`;
  expect(await post('links', { url })).toBe('201 ok');
  expect(await post('links:batch', { links: [{ url }, { url: 'nothing' }] })).toBe('200 clientError,ok');
  expect(await post('links:batch', { links: 'nothing' })).toBe('422 clientError');
  vi.spyOn(shards, 'write').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
  expect(await post('links', { url })).toBe('503 serverError');
  expect(await post('links:batch', { links: [{ url }, { url }] })).toBe('200 serverError,serverError');
});

test('a gRPC response is counted if it is a single create or a failed batch', () => {
  const { metrics, take } = recorder();
  const { clock } = fakeDependencies(new FakeShards());
  const respond = (method: string, error?: ServiceError): string => {
    const call = { metadata: new Metadata(), getPath: () => `/shortlink.links.v1.LinksService/${method}` };
    countResponse({ metrics, clock }, call, { startedMs: 0, error });
    return take();
  };
  const error = new ServiceError('overloaded', 'out of memory');
  expect([respond('CreateLink'), respond('BatchCreateLinks', error)]).toEqual(['ok', 'serverError']);
  expect([respond('BatchCreateLinks'), respond('GetLink', error)]).toEqual(['', '']);
});

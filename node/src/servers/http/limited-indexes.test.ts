// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Compares two nodes with the same data, one of which has room for only a few links in its indexes. The requests are
// derived from the OpenAPI document: each GET operation is sent with each of its parameters, for one owner and for all.
import { openApiDocument } from '@shortlink/api/openapi.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import { defined } from '@shortlink/common/assert.ts';
import { minimumLevel, newestLevel } from '@shortlink/common/levels.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { TestIndex } from '../../services/analytics/clicks/testing/test-index.ts';
import { readLinks } from '../../services/links/search/read-links.ts';
import { fakeDependencies, FakeShards } from '../../services/testing/fake-shards.ts';
import { adminToken, startApi } from '../testing/api-fixture.ts';
import type { ApiFixture } from '../testing/api-fixture.ts';
import { asObject } from '../testing/json-schema.ts';
import { operationsIn } from '../testing/operations.ts';

type Json = Readonly<Record<string, unknown>>;

interface Request {
  readonly id: string;
  readonly method: string;
  readonly path: string;
  readonly query: Readonly<Record<string, string | readonly string[]>>;
  readonly body?: Json;
}

/** Across all owners, only these may differ, and must then say so. `docs/search.md` has the same list. */
const mayBeIncomplete = new Set([
  'searchLinks',
  'listTags',
  'listCreators',
  'getClicks',
  'listAttention',
  'listReportDomains',
]);
/** These promise no order of their rows. */
const unordered = new Set(['exportLinks', 'exportClicks', 'purgeLinks']);

const dayMs = 86_400_000;
const nowMs = Date.parse('2030-03-12T12:00Z');
const urlOf = (i: number): string => `https://example.com/${i % 5}${i % 3 === 0 ? '?utm_campaign=spring' : ''}`;

/** The values of the parameters whose schema lists none. */
const values: Readonly<Record<string, readonly (string | readonly string[])[]>> = {
  q: ['flyer', 'a2', 'nothing'],
  tag: ['print'],
  tags: [['print', 'web']],
  code: ['a0'],
  codes: [['a0', 'z1']],
  domain: ['default'],
  host: ['example.com'],
  url: [urlOf(1), 'https://go.example.com/a0', 'https://go.example.com/a2'],
  destination: [urlOf(1)],
  status: [linkStatuses, ...linkStatuses],
  unusedSince: ['2030-03-12'],
  utmCampaign: ['spring', 'none'],
  country: ['DE'],
  limit: ['1', '4'],
  top: ['100'],
};

/** The bulk operations and the reads that are not GET requests. */
const bodies: Readonly<Record<string, (creatorId: string | undefined, token: string) => readonly Json[]>> = {
  purgeLinks: (creatorId) => [{ tag: 'print', dryRun: true, ...(creatorId ? { creatorId } : { allOwners: true }) }],
  readSharedReport: (creatorId, token) => (creatorId ? [{ token }] : []),
  // This one only stores a selection, which `readSharedReport` reads.
  createSharedReport: () => [],
};

async function startNodes(level: number, searchMaxLinks: number) {
  const shards = new FakeShards(['i']);
  shards.nowMs = nowMs - 3 * dayMs;
  shards.level = level;
  const source = { ...fakeDependencies(shards), historyMs: 30 * dayMs };
  const start = async (maxLinks: number, fileBytes: number): Promise<ApiFixture> => {
    const clicks = new TestIndex({
      ...source,
      limits: { fileBytes, memoryBytes: 2 ** 26 },
      readLinks: async (codes, options) => readLinks(source, codes, options),
    });
    const api = await startApi({ restartedShards: shards, indexes: { searchMaxLinks: maxLinks, clicks } });
    onTestFinished(async () => api.server.close());
    return api;
  };
  return { whole: await start(1000, 2 ** 30), limited: await start(searchMaxLinks, 1) };
}

/** Stores 36 links of two owners, of which six are removed. Returns the token of a shared report. */
async function fill({ request, shards }: ApiFixture): Promise<string> {
  const send = async (method: string, path: string, body?: Json): Promise<Json> => {
    shards.nowMs += 1000;
    const response = await request(method, `/api/v1/${path}`, { token: adminToken, body });
    expect(response.status, JSON.stringify(response.body)).toBeLessThan(300);
    return asObject(response.body ?? {});
  };
  const codeOf = (i: number): string => `${i % 2 === 0 ? 'a' : 'z'}${i}`;
  for (let i = 0; i < 36; i++) {
    const tags = [['print'], ['web'], ['print', 'web'], []][i % 4];
    const title = i % 3 === 1 ? 'Flyer a2' : 'Poster';
    const link = { code: codeOf(i), url: urlOf(i), creatorId: i % 5 < 3 ? 'ann' : 'bob', tags, title };
    const createdAt = new Date(Date.UTC(2020 + (i % 9), 0)).toISOString();
    const expiresAt = i % 12 === 4 ? new Date(nowMs - dayMs).toISOString() : undefined;
    if (i % 7 === 5) await send('POST', 'links:import', { links: [{ ...link, createdAt, clicks: 100 + i }] });
    else await send('POST', 'links', { ...link, expiresAt });
    const visits = [{ at: new Date(shards.nowMs).toISOString(), count: i + 1, country: i % 4 === 0 ? 'DE' : 'FR' }];
    if (i % 6 !== 5) await send('POST', 'clicks:import', { code: link.code, visits });
  }
  await send('PATCH', 'links/z3', { url: 'https://example.com/moved' });
  await send('PATCH', 'links/a6', { disabled: true });
  await send('PATCH', 'links/z7', { expiresAt: new Date(nowMs + dayMs).toISOString() });
  await send('POST', 'links:block', { code: 'a10' });
  await send('POST', 'links:transfer', { code: 'a8', creatorId: 'ann' });
  for (const code of ['a2', 'z13', 'a20']) await send('DELETE', `links/${code}`);
  const { token } = await send('POST', 'shared-reports', { creatorId: 'ann', tag: 'print' });
  shards.nowMs = nowMs;
  return String(token);
}

function valuesOf(parameter: Json): readonly (string | readonly string[])[] {
  const schema = asObject(parameter['schema']);
  const choices = schema['type'] === 'boolean' ? [true, false] : schema['enum'];
  return values[String(parameter['name'])] ?? (Array.isArray(choices) ? choices.map(String) : []);
}

function requestsOf(creatorId: string | undefined, token: string): Request[] {
  return operationsIn(asObject(openApiDocument(operations))).flatMap(({ path: template, method, operation }) => {
    const id = String(operation['operationId']);
    if (method !== 'get') {
      if (!Object.hasOwn(bodies, id) && !('501' in asObject(operation['responses']))) return [];
      const bodiesOf = defined(bodies[id], `the bodies of ${id}, which uses the search index`);
      return bodiesOf(creatorId, token).map((body): Request => ({
        id,
        method: 'POST',
        path: template,
        query: {},
        body,
      }));
    }
    const parameters = [operation['parameters'] ?? []].flat().map(asObject);
    const first = (name: unknown): string => String(values[String(name)]?.[0] ?? 'ann');
    const path = template.replaceAll(/\{(\w+)\}/g, (_, name) => first(name));
    const inQuery = parameters.filter((parameter) => parameter['in'] === 'query');
    const required = Object.fromEntries(
      inQuery.filter((one) => one['required'] === true).map(({ name }) => [String(name), first(name)]),
    );
    const variants = inQuery.flatMap((one) => valuesOf(one).map((value) => ({ [String(one['name'])]: value })));
    // Each order is also read in small pages, with a text and with the trash.
    const orders = variants
      .filter((variant) => id === 'searchLinks' && 'sort' in variant)
      .map((order) => ({ ...order, q: 'a2', status: linkStatuses, limit: '2', includeTotal: 'true' }));
    if (creatorId !== undefined && !inQuery.some(({ name }) => name === 'creatorId')) return [];
    const fixed = { ...required, ...(creatorId && { creatorId }) };
    return [{}, ...variants, ...orders].map((variant) => ({
      id,
      method: 'GET',
      path,
      query: { ...fixed, ...variant },
    }));
  });
}

/** Follows the cursors, and joins the lists of all pages. */
async function answerOf({ origin }: ApiFixture, { id, method, path, query, body }: Request): Promise<Json> {
  const answer: Record<string, unknown> = {};
  const headers = { authorization: `Bearer ${adminToken}`, 'content-type': 'application/json' };
  for (let cursor: unknown; ;) {
    const paged = typeof cursor === 'string' ? { cursor } : {};
    const pairs = Object.entries({ ...query, ...(body === undefined && paged) }).flatMap(([name, value]) =>
      [value].flat().map((one): [string, string] => [name, one]),
    );
    const init = { method, headers, body: body ? JSON.stringify({ ...body, ...paged }) : null };
    const response = await fetch(`${origin}${path}?${new URLSearchParams(pairs).toString()}`, init);
    const text = await response.text();
    const isJson = /^application\/(problem\+)?json/.test(response.headers.get('content-type') ?? '');
    const { nextCursor, ...page } = isJson ? asObject(JSON.parse(text)) : { nextCursor: null, lines: text.split('\n') };
    for (const [name, value] of Object.entries({ ...page, status: response.status, cursor: null, requestId: null })) {
      const earlier = answer[name];
      if (!Array.isArray(value)) answer[name] = earlier === false ? earlier : value;
      else answer[name] = [earlier ?? [], value].flat();
    }
    cursor = nextCursor;
    if (typeof cursor !== 'string') break;
  }
  if (!unordered.has(id)) return answer;
  const sorted = (list: readonly unknown[]): string[] => list.map((row) => JSON.stringify(row)).toSorted();
  return Object.fromEntries(
    Object.entries(answer).map(([name, one]) => [name, Array.isArray(one) ? sorted(one) : one]),
  );
}

function saysIncomplete(answer: Json): boolean {
  const caveats = JSON.stringify([answer['caveats'], answer['lines']]);
  const omissions = ['linksOmitted', 'importsOmitted', 'topLinksIncomplete'];
  return answer['complete'] === false || answer['status'] === 503 || omissions.some((one) => caveats.includes(one));
}

const cases = [
  ['all owners', 3, newestLevel, undefined],
  ['one owner', 8, newestLevel, 'ann'],
  // This index also lacks removed links.
  ['one owner', 3, minimumLevel, 'ann'],
] as const;

// Each case takes about ten seconds of CPU time.
const options = { timeout: 120_000 };

test.each(cases)(
  '%s: the answers are the same with room for %i links, at level %i',
  options,
  async (_, maxLinks, level, creatorId) => {
    const { whole, limited } = await startNodes(level, maxLinks);
    const requests = requestsOf(creatorId, await fill(whole));
    const uses = (['links', 'summarize', 'tags', 'creators', 'codesOfEach', 'similarCodes', 'aliasesOf'] as const).map(
      (method) => vi.spyOn(whole.search, method),
    );
    const succeeded = new Set<string>();
    const incomplete = new Set<string>();
    for (const request of requests) {
      const { id } = request;
      for (const spy of uses) spy.mockClear();
      const expected = await answerOf(whole, request);
      // An answer that needs no index cannot depend on its size, but may depend on the node or the time.
      if (uses.every((spy) => spy.mock.calls.length === 0) && !id.includes('Clicks')) continue;
      if (expected['status'] === 200) succeeded.add(id);
      const answer = await answerOf(limited, request);
      if (mayBeIncomplete.has(id) && creatorId === undefined && saysIncomplete(answer)) incomplete.add(id);
      else expect.soft(answer, JSON.stringify(request)).toEqual(expected);
    }
    expect(incomplete.has('searchLinks')).toBe(creatorId === undefined);
    const reads = ['searchLinks', 'listTags', 'getClicks', creatorId ? 'readSharedReport' : 'listCreators'];
    expect([...succeeded]).toEqual(expect.arrayContaining([...reads, ...unordered]));
    // The loop compares only operations that use an index.
    const explanation = {
      id: 'explainUrl',
      method: 'GET',
      path: '/api/v1/links:explain',
      query: { url: 'go.example.com/a2' },
    };
    expect(await answerOf(limited, explanation)).toMatchObject({ reason: 'deleted', code: 'a2', creatorId: 'ann' });
    expect([...whole.errors, ...limited.errors]).toEqual([]);
  },
);

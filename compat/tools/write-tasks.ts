// SPDX-License-Identifier: Apache-2.0
// Writes the kinds of data that feature level 11 introduced.
import type { Api } from '@shortlink/client';
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { userAgents } from '../../e2e/harness/user-agents.ts';
import { eventually } from '../../e2e/harness/wait.ts';
import { createLink, get, getLink, periodAroundToday, post, put } from './api-requests.ts';
import { send, visit } from './questions.ts';
import type { Query } from './questions.ts';

/** These follow the entries of `writeAttention`, and have more requests than those that the recorded queries cause. */
const unknownCodes = [
  { code: 'wj-permanent', browsers: 58, scripts: 0 },
  { code: 'kz-both', browsers: 30, scripts: 25 },
  { code: 'yv-scripts', browsers: 0, scripts: 50 },
];

/** Writes unknown codes that scripts requested, and one that is dismissed permanently. */
export async function writeScriptRequests(node: TestNode): Promise<Query[]> {
  for (const { code, browsers, scripts } of unknownCodes) {
    for (let i = 0; i < browsers + scripts; i++)
      await visit(node, { visit: code, headers: { 'user-agent': i < browsers ? userAgents.iPhone : 'curl/8.5.0' } });
  }
  const areCounted = async (): Promise<boolean> => {
    const { entries } = (await send(node, get('attention?view=all'))) as Api.AttentionList;
    return unknownCodes.every(({ code, browsers, scripts }) =>
      entries.some((entry) => entry.code === code && entry.visitors === browsers + scripts),
    );
  };
  await eventually('the requests to be stored', areCounted, 60_000);
  await post(node, 'attention:dismiss', { kind: 'unknownCode', code: 'wj-permanent', permanent: true });
  return [get('attention?limit=5'), get('attention?view=unknownCodes&limit=2')];
}

/** Writes aliases with chosen and generated codes, and the record of one that was deleted. */
export async function writeAliasRecords(node: TestNode): Promise<Query[]> {
  const code = 'g1-aliased';
  const url = `alias-of:${code}`;
  await createLink(node, code, {});
  await createLink(node, 'g1-other', {});
  for (const alias of ['a1-first', 'z1-second', 'z1-former']) await createLink(node, alias, { url });
  await send(node, { ...getLink('z1-former'), method: 'DELETE' });
  const generated = (await send(node, { method: 'POST', path: '/api/v1/links', body: { url } })) as Api.Link;
  return [
    ...['a1-first', 'z1-second', 'z1-former', generated.code].flatMap((alias) => [getLink(alias), { visit: alias }]),
    // The records of its aliases prevent a link from becoming an alias itself.
    { ...getLink(code), method: 'PATCH', body: { url: 'alias-of:g1-other' } },
  ];
}

/** Writes a report that is limited to one of two domains. */
export async function writeLimitedReport(node: TestNode): Promise<Query[]> {
  const [domain, code, tag] = ['bakery.example', 'l1-advent', 'advent'];
  await put(node, `domains/${domain}`, {});
  for (const fields of [{}, { domain }]) await createLink(node, code, { tags: [tag], ...fields });
  const visits = [{ at: new Date().toISOString(), count: 3 }];
  for (const one of [code, `${code}@${domain}`]) await post(node, 'clicks:import', { code: one, visits });
  const request = { method: 'POST', path: '/api/v1/shared-reports', body: { tag, domain } };
  const { token } = (await send(node, request)) as Api.CreatedSharedReport;
  return [
    get(`shared-reports?tag=${tag}`),
    { method: 'POST', path: `/api/v1/shared-reports:read?${periodAroundToday()}`, body: { token } },
  ];
}

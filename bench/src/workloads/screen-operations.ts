// SPDX-License-Identifier: Apache-2.0
// The operations that `bench screens` times: the requests of the console's screens, and the commands that read many links.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { assert, defined } from '@shortlink/common/assert.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { codeOf, zipfWord } from '../shortlink/numbered-links.ts';
import { largeOwner, oldestLink, smallOwner } from './owned-links.ts';
import type { apiOf } from './scale-phase.ts';

export interface Caller {
  readonly name: string;
  readonly node: TestNode;
  readonly api: ReturnType<typeof apiOf>;
  readonly token: string;
  /** The number of links that the caller can see. */
  readonly links: number;
  /** A long operation is stopped after this time. */
  readonly sampleMs: number;
}

export interface Outcome {
  readonly complete?: boolean | undefined;
  /** The share of its work that a long operation had done when it was stopped. */
  readonly share?: number;
}

type Operations = Readonly<Record<string, (caller: Caller) => Promise<Outcome>>>;
type Search = NonNullable<Parameters<Caller['api']['searchLinks']>[0]>;

const commonWord = zipfWord(0.1);
const rareWord = zipfWord(0.9);
const tag = commonWord.slice(0, 3);
const { code } = oldestLink;

/** Returns the host of a few percent of the links. */
export const commonHost = async ({ api }: Caller): Promise<string> => {
  const { links } = await api.searchLinks({ q: commonWord, limit: 1000 });
  const hosts = links.map(({ url }) => new URL(url).host);
  return defined(
    hosts.find((host) => host.split('.').includes(commonWord)),
    'a link to the host',
  );
};

const list =
  (search: Search) =>
  async ({ api }: Caller): Promise<Outcome> =>
    api.searchLinks({ sort: 'relevance', includeClicks: true, includeLastClick: true, includeTotal: true, ...search });

const report =
  (query: Parameters<Caller['api']['getClicks']>[0]) =>
  async ({ api }: Caller): Promise<Outcome> => {
    const { caveats = [] } = await api.getClicks({ top: 10, includePrevious: true, ...query });
    return { complete: !caveats.some((caveat) => /Omitted|Incomplete/.test(caveat)) };
  };

const request =
  (send: (api: Caller['api']) => Promise<unknown>) =>
  async ({ api }: Caller): Promise<Outcome> => {
    await send(api);
    return {};
  };

/** Each is repeated, because the first request may have to fill a cache. */
export const requests: Operations = {
  'search for the oldest link': async ({ api }) => {
    const { links, complete } = await api.searchLinks({ q: oldestLink.title });
    return { complete: complete && links[0]?.code === code };
  },
  'Links: newest': list({}),
  'Links: oldest': list({ sort: 'oldest' }),
  'Links: most clicks': list({ sort: 'clicks' }),
  'Links: last click': list({ sort: 'lastClick' }),
  'Links: common word': list({ q: commonWord }),
  'Links: rare word': list({ q: rareWord }),
  'Links: two letters': list({ q: rareWord.slice(0, 2) }),
  'Links: two words': list({ q: `${commonWord} ${rareWord}` }),
  'Links: code': list({ q: codeOf(1) }),
  'Links: tag': list({ tag: [tag] }),
  'Links: tag, most clicks': list({ tag: [tag], sort: 'clicks' }),
  'Links: expired': list({ status: ['expired'] }),
  'Links: tag filter': async ({ api }) => api.listTags({ limit: 1000 }),
  'Links: owner filter': async ({ api }) => api.listCreators({ limit: 1000 }),
  'Links: needs attention': async ({ api }) => api.listAttention({}),
  'Link: details, history and statistics': request(async (api) =>
    Promise.all([api.getLink({ code }), api.linkHistory({ code }), api.getClicks({ code, includePrevious: true })]),
  ),
  'Link: create, edit and delete': request(async (api) => {
    const created = await api.createLink({ body: { url: `https://example.com/${performance.now()}` } });
    await api.updateLink({ code: created.code, body: { title: 'Edited' } });
    await api.deleteLink({ code: created.code });
  }),
  'Analytics: overview': report({}),
  'Analytics: tag': report({ tag }),
  Trash: request(async (api) =>
    Promise.all([
      api.listTrash({ reason: 'deleted' }),
      api.searchLinks({ status: ['deleted'], limit: 1, includeTotal: true }),
    ]),
  ),
  'link list': request(async (api) => api.listLinks({ creatorId: largeOwner })),
  'link tags --sort clicks': async ({ api }) => api.listTags({ sort: 'clicks' }),
};

export const adminRequests: Operations = {
  'Links: the large owner': list({ creatorId: largeOwner }),
  'Links: a small owner, most clicks': list({ creatorId: smallOwner, sort: 'clicks' }),
  'Domains: link count': async ({ api }) => api.searchLinks({ domain: 'default', includeTotal: true, limit: 1 }),
  'Audit log': request(async (api) => api.listEvents({ order: 'newest' })),
  Cluster: request(async (api) => Promise.all([api.getCluster(), api.listShards(), api.listChunks({ limit: 100 })])),
};

export const longOperations: Operations = {
  export: async (caller) => sampleLines(caller, ['export']),
  'link export-clicks': async (caller) => sampleLines(caller, ['link', 'export-clicks']),
};

export const adminLongOperations: Operations = {
  'ban add: find the links of a small owner': async (caller) => ({
    complete: (await sampleBan(caller, 'owner', smallOwner)).isComplete,
  }),
  'ban add: find the links of a host': async (caller) => {
    const { codes, isComplete } = await sampleBan(caller, 'host', await commonHost(caller));
    // The scan follows the order of the codes, which are uniformly distributed numbers in base 36.
    const last = defined(codes.at(-1), 'a match');
    return { share: isComplete ? 1 : Number.parseInt(last, 36) / 36 ** last.length };
  },
};

async function sampleBan(
  { api, sampleMs }: Caller,
  kind: 'host' | 'owner',
  value: string,
): Promise<{ readonly codes: readonly string[]; readonly isComplete: boolean }> {
  const endMs = performance.now() + sampleMs;
  const codes: string[] = [];
  let cursor: string | undefined;
  do {
    const page = await api.blockMatchingLinks({ body: { kind, value, dryRun: true, cursor } });
    codes.push(...page.codes);
    cursor = page.nextCursor;
  } while (cursor !== undefined && performance.now() < endMs);
  return { codes, isComplete: cursor === undefined };
}

/** Runs a command that prints one line for each link. */
async function sampleLines({ node, token, links, sampleMs }: Caller, args: readonly string[]): Promise<Outcome> {
  const env = { ...process.env, SHORTLINK_LOGIN_FILE: '', SHORTLINK_API: node.api, SHORTLINK_TOKEN: token };
  const child = spawn(node.program, args, { env, stdio: ['ignore', 'pipe', 'inherit'], timeout: sampleMs });
  let lines = 0;
  createInterface({ input: child.stdout }).on('line', () => lines++);
  await once(child, 'close');
  assert(child.killed || child.exitCode === 0, `${args.join(' ')} failed`);
  return { share: child.killed ? lines / links : 1 };
}

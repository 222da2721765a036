// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Api, Shortlink } from '@shortlink/client';
import { eventually } from './wait.ts';

const url = 'https://example.com/';
const creatorId = 'ann';
const firstCharacters = '09ajrz';
const streams = ['ticks', '{z}.ticks'];
const tickKeys = ['0-tick', 'z-tick'];
const domain = { name: 'brand.example', aliases: [], rootUrl: url };
const origin = { createdAt: '2020-01-02T00:00:00.000Z', clicks: 41 };
const visits = { at: '2020-01-03', country: 'DE', count: 5 };
const timeoutMs = 60_000;
/** This text is large enough to be split into several parts when it is stored. */
const largeText = 'large '.repeat(150_000);

/**
 * Writes every kind of data at both ends of the key space, in both the cold and the hot tier. After that, a producer,
 * stream consumers and a watcher keep running until `stop` is called.
 */
export class EveryKind {
  readonly #client: Shortlink;
  readonly #end = new AbortController();
  readonly #clients: Promise<void>[] = [];
  readonly #codes: string[] = [];
  readonly #followed = new Map<string, number[]>(streams.map((name) => [name, []]));
  readonly #watched = new Map<string, string>();
  #first: { readonly link: Api.Link; readonly page: Api.LinkPage; readonly apiKey: Api.CreatedApiKey } | undefined;
  /** The number of rounds that the producer has completed. */
  #ticks = 0;

  private constructor(client: Shortlink) {
    this.#client = client;
  }

  /** @param upload a callback that moves all data written so far to the cold tier */
  static async write(client: Shortlink, upload: () => Promise<void>): Promise<EveryKind> {
    const data = new EveryKind(client);
    await client.api.putDomain({ domain: domain.name, body: { rootUrl: url } });
    await data.#writeTier('cold');
    const link = await data.#createOnce(client);
    const apiKey = await client.api.createApiKey({ body: { name: 'bob', role: 'viewer' } });
    await upload();
    await data.#writeTier('hot');
    data.#first = { link, apiKey, page: await client.api.listLinks({ creatorId, limit: 700 }) };
    await client.api.searchLinks({ limit: 1 });
    data.#clients.push(data.#produce(), data.#watch(), ...streams.map(async (name) => data.#follow(name)));
    return data;
  }

  async stop(): Promise<void> {
    this.#end.abort();
    await Promise.all(this.#clients);
  }

  /**
   * Checks the stored data. Idempotency keys and cursors are not checked in a restored cluster, because they do not
   * survive a restore.
   */
  async expectStored(client: Shortlink, as: (token: string) => Shortlink, { isRestored = false } = {}): Promise<void> {
    const { link, page, apiKey } = this.#first ?? assert.fail('nothing was written');
    const { api, links, keys } = client;
    const all = this.#codes.toSorted();
    const names = [...this.#names('cold'), ...this.#names('hot')].sort();
    assert.deepEqual(codesOf(await collect(links.list(creatorId))), all);
    const listedKeys = (await collect(keys.list())).map(({ key }) => key);
    assert.deepEqual(listedKeys, [...names, ...tickKeys].sort());
    const deleted = names.map((name) => `${name}-deleted`);
    assert.deepEqual(codesOf(await collect(links.trash(creatorId))), deleted);
    for (const name of names) {
      const urls = (await links.history(name)).map((version) => version.link.url);
      assert.deepEqual(urls, [`${url}new`, url]);
      await assert.rejects(links.create({ code: `${name}-deleted`, url }), { status: 409 });
      assert.equal(await keys.get(`${name}-deleted`), undefined);
      assert.deepEqual((await api.getSeries({ series: name })).totals, { views: 7 });
    }
    assert.deepEqual((await api.listDomains()).domains.at(-1), domain);
    for (const tier of ['cold', 'hot']) {
      assert.deepEqual(await collect(client.stream(`{r}.${tier}`).read()), [largeText]);
      const code = `imported-${tier}`;
      const [{ createdAt }, { total }] = await Promise.all([api.getLink({ code }), api.getClicks({ code })]);
      assert.deepEqual({ createdAt, clicks: total }, origin);
      assert.equal(
        (await api.getClicks({ code, from: visits.at, to: visits.at, country: ['DE'] })).period.clicks,
        visits.count,
      );
    }
    for (const name of streams) assertCounts(await collect(client.stream(name).read()));
    assert.equal((await api.listStreams()).streams.length, streams.length + 2);
    assert.equal((await api.listApiKeys()).apiKeys.find(({ name }) => name === 'bob')?.id, apiKey.id);
    assert.deepEqual(await as(apiKey.token).links.get(link.code), link);
    await eventually('a complete search index', async () => (await api.listTags()).complete, timeoutMs);
    assert.deepEqual((await api.listTags()).tags, [{ tag: 'bulk', count: 2000 }]);
    if (isRestored) return;
    assert.deepEqual(await this.#createOnce(client), link);
    assert.deepEqual([...codesOf(page.links), ...(await this.#listFrom(page.cursor))].sort(), all);
  }

  /**
   * Checks that the stream consumers and the watcher receive new writes, and that each message is delivered exactly
   * once.
   */
  async expectSubscribersCurrent(): Promise<void> {
    const tick = this.#ticks + 2;
    for (const [name, received] of this.#followed) {
      await eventually(`new messages in the stream ${name}`, () => received.length > tick, timeoutMs);
      assertCounts(received);
    }
    for (const key of tickKeys)
      await eventually(`a change to the key ${key}`, () => Number(this.#watched.get(key)) >= tick, timeoutMs);
  }

  /**
   * While `work` runs, repeatedly increments several series, and then checks that each increment was counted exactly
   * once. `work` must not kill a node, because the node would lose the increments that it has buffered.
   */
  async countDuring(work: () => Promise<void>): Promise<void> {
    const { api } = this.#client;
    const names = this.#names(`count-${this.#ticks}`);
    const ended = new AbortController();
    let views = 0;
    const count = async (): Promise<void> => {
      for (; !ended.signal.aborted; views++) {
        for (const series of names)
          await api.addToSeries({ series, body: { sums: { views: 1 }, wait: views % 2 === 0 } });
        await sleep(20);
      }
    };
    await Promise.all([work().finally(() => ended.abort()), count()]);
    for (const series of names) {
      await api.addToSeries({ series, body: { sums: { views: 0 }, wait: true } });
      assert.deepEqual((await api.getSeries({ series })).totals, { views });
    }
  }

  #names(tier: string): string[] {
    return Array.from(firstCharacters, (first) => `${first}-${tier}`);
  }

  async #writeTier(tier: string): Promise<void> {
    const { api, links, keys } = this.#client;
    const rows = Array.from({ length: 1000 }, (_, i) => ({ url: `${url}${tier}/${i}`, creatorId, tags: ['bulk'] }));
    const { results } = await api.createLinks({ body: { links: rows } });
    this.#codes.push(
      ...results.map((result) => ('link' in result ? result.link.code : assert.fail(result.error.detail))),
    );
    for (const fields of [{}, { code: `文档-${tier}` }])
      this.#codes.push((await links.create({ ...fields, domain: domain.name, url, creatorId })).code);
    await api.importLinks({ body: { links: [{ code: `imported-${tier}`, url, creatorId, ...origin }] } });
    await api.importClicks({ body: { code: `imported-${tier}`, visits: [visits] } });
    this.#codes.push(`imported-${tier}`);
    for (const name of this.#names(tier)) {
      for (const code of [name, `${name}-deleted`]) {
        await links.create({ code, url, creatorId });
        await keys.set(code, tier);
      }
      await links.update(name, { url: `${url}new` });
      await links.delete(`${name}-deleted`);
      await keys.delete(`${name}-deleted`);
      await api.addToSeries({ series: name, body: { sums: { views: 7 } }, idempotencyKey: name });
      this.#codes.push(name);
    }
    await this.#client.stream(`{r}.${tier}`).append(largeText);
  }

  async #createOnce({ api }: Shortlink): Promise<Api.Link> {
    return api.createLink({ body: { url, creatorId: 'once' }, idempotencyKey: 'once' });
  }

  async #listFrom(cursor: string | null): Promise<readonly string[]> {
    if (cursor === null) return [];
    const page = await this.#client.api.listLinks({ creatorId, cursor, limit: 1000 });
    return [...page.links.map(({ code }) => code), ...(await this.#listFrom(page.cursor))];
  }

  async #produce(): Promise<void> {
    for (; !this.#end.signal.aborted; this.#ticks++) {
      for (const name of streams) await this.#client.stream(name).append(this.#ticks);
      for (const key of tickKeys) await this.#client.keys.set(key, String(this.#ticks));
      await sleep(100);
    }
  }

  async #follow(name: string): Promise<void> {
    const pages = this.#client.stream<number>(name).follow({ waitForCreation: true, signal: this.#end.signal });
    for await (const { messages } of pages) this.#followed.get(name)?.push(...messages.map(({ value }) => value));
  }

  async #watch(): Promise<void> {
    for await (const { isReset, changes } of this.#client.watch({
      prefixes: ['0-t', 'z-t'],
      signal: this.#end.signal,
    })) {
      if (isReset) this.#watched.clear();
      for (const change of changes)
        if (change.kind === 'key' && 'value' in change) this.#watched.set(change.id, change.value);
    }
  }
}

async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

function codesOf(links: readonly { readonly code: string }[]): string[] {
  return links.map(({ code }) => code).sort();
}

/** Asserts that the messages are 0, 1, 2 and so on. */
function assertCounts(messages: readonly unknown[]): void {
  assert.deepEqual(
    messages,
    Array.from({ length: Math.max(1, messages.length) }, (_, i) => i),
  );
}

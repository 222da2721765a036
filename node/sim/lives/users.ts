// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { recordKinds, recordSuffix } from '../../src/core/statemachine/rows/record-row.ts';
import { EventService } from '../../src/services/admin/audit-log/events.ts';
import { StoredClicks } from '../../src/services/analytics/click-storage/stored-clicks.ts';
import { newClickReader } from '../../src/services/analytics/clicks/query/click-reader.ts';
import { newRedirectService } from '../../src/services/links/visit/redirect.ts';
import { Sessions } from '../../src/services/people/sessions.ts';
import { linearizable } from '../../src/services/shared/dependencies.ts';
import { linkSeries } from '../../src/services/shared/link-series.ts';
import { asServiceError } from '../../src/services/shared/result-errors.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { World } from '../world/world.ts';
import type { Installation } from './installation.ts';
import { Model } from './model.ts';
import type { Destination } from './model.ts';
import type { NodeProcess } from './node-process.ts';
import { dayMs, minuteMs, trueTimeMs } from './time.ts';

/** The link that is visited throughout a life. */
const homeCode = 'home';
const foldMaxMinutes = 10;

/** Uses a cluster through its services. The `check` methods throw if a result is wrong. */
export class Users {
  readonly model = new Model();
  readonly #world: World;
  readonly #random: SimRandom;
  #writes = 0;

  constructor(world: World) {
    this.#world = world;
    this.#random = world.random('users');
  }

  /** Creates, updates and deletes links. Requests may fail. */
  async write(cluster: Installation, count: number): Promise<void> {
    const random = this.#random;
    for (let i = 0; i < count; i++) {
      const isCreate = this.#writes === 0 || random.chance(0.7);
      const ttlMs = random.chance(0.2) ? 90 * dayMs : undefined;
      await (isCreate ? this.#create(cluster, ttlMs) : this.#change(cluster)).catch(asServiceError);
    }
  }

  /** Checks that every node redirects according to all writes that were acknowledged by `asOfMs`. */
  async checkLinks(cluster: Installation, asOfMs: number = trueTimeMs(this.#world)): Promise<void> {
    const { codes } = this.model;
    for (const { tools, config } of cluster.nodes) {
      const policy = { clock: tools.clock, timeoutMs: config.request.timeoutMs, consistency: 'linearizable' } as const;
      const results = await newRedirectService(tools.shards, policy).resolve(codes);
      const wrong: string[] = [];
      for (const [i, code] of codes.entries()) {
        const result = defined(await results[i], 'a resolution');
        const url = 'url' in result ? result.url : undefined;
        const allowed = this.model.allowed(code, asOfMs, trueTimeMs(this.#world));
        if (result.kind === 'unavailable' || !allowed.includes(url))
          wrong.push(`${code} is ${url ?? result.kind} instead of ${allowed[0] ?? 'deleted'}`);
      }
      if (wrong.length > 0)
        throw new Error(`${wrong.length} of ${codes.length} links are wrong on ${config.node.name}: ${wrong[0]}`);
    }
  }

  /** Checks that the cluster accepts writes, redirects, signs people in, and counts and folds clicks. */
  async checkService(cluster: Installation): Promise<void> {
    await this.checkSignIn(cluster);
    await this.#create(cluster, dayMs);
    await this.checkLinks(cluster);
    await this.#checkClicks(cluster);
  }

  /** Returns the IDs of the audit events since a time. */
  async eventsSince(cluster: Installation, sinceMs: number): Promise<readonly string[]> {
    const { tools, config, call } = cluster.anyNode();
    const service = new EventService(tools, config.events.keepDays * dayMs);
    return (await service.list({ sinceMs, limit: 100, actor: undefined, types: undefined }, call)).events.map(
      ({ id }) => id,
    );
  }

  async checkSignIn(cluster: Installation): Promise<void> {
    const { tools, config, call } = cluster.anyNode();
    const sessions = new Sessions(tools, config.auth);
    const { token } = await sessions.create({ id: 'token:admin', token: 'secret', role: 'admin' }, call);
    await sessions.load(token);
    if (sessions.verify(token) === undefined) throw new Error('a new session is rejected');
  }

  async #checkClicks(cluster: Installation): Promise<void> {
    const node = cluster.anyNode();
    await node.links.create({ code: homeCode, url: 'https://example.com/' }, node.call).catch(asServiceError);
    const link = await node.links.get(homeCode, linearizable(node.call));
    const total = async (): Promise<number> =>
      defined((await newClickReader(node.tools).totals([linkSeries(link)], node.call))[0], 'a total');
    const expected = (await total()) + cluster.nodes.length;
    for (const { recorder, tools } of cluster.nodes)
      recorder.add(link, { kind: 'person', hasReferrer: false }, tools.clock.nowMs());
    for (let minutes = 1; ; minutes++) {
      await cluster.pass(minuteMs);
      const counted = await total();
      if (counted === expected && !(await hasUnfoldedClicks(node))) return;
      if (minutes === foldMaxMinutes)
        throw new Error(counted === expected ? 'clicks are not folded' : `${counted} clicks instead of ${expected}`);
    }
  }

  async #create(cluster: Installation, ttlMs: number | undefined): Promise<void> {
    const { links, call } = cluster.anyNode();
    const url = this.#nextUrl();
    const code = `${this.#random.pick(['3', 'K', 'e', 'x'])}link${this.#writes}`;
    const expiresAtMs = ttlMs === undefined ? undefined : trueTimeMs(this.#world) + ttlMs;
    await this.#record(code, url, links.create({ code, url, expiresAtMs }, call), expiresAtMs);
  }

  async #change(cluster: Installation): Promise<void> {
    const { links, call } = cluster.anyNode();
    const code = this.#random.pick(this.model.codes);
    const url = this.#random.chance(0.3) ? undefined : this.#nextUrl();
    await this.#record(code, url, url === undefined ? links.delete(code, call) : links.update(code, { url }, call));
  }

  async #record(code: string, url: Destination, request: Promise<unknown>, expiresAtMs?: number): Promise<void> {
    let acknowledgedAtMs = Infinity;
    try {
      await request;
      acknowledgedAtMs = trueTimeMs(this.#world);
    } finally {
      this.model.record(code, { url, acknowledgedAtMs }, expiresAtMs);
    }
  }

  #nextUrl(): string {
    return `https://example.com/${++this.#writes}`;
  }
}

async function hasUnfoldedClicks({ tools: { shards }, call }: NodeProcess): Promise<boolean> {
  const kind = 'clickSegment';
  const range = { kind, gte: recordSuffix(kind, ''), lt: Uint8Array.of(recordKinds[kind] + 1) } as const;
  for (const { id } of defined(shards.map(), 'the cluster map').shards)
    for await (const page of new StoredClicks(shards, id, () => linearizable(call)).scan(range))
      if (page.length > 0) return true;
  return false;
}

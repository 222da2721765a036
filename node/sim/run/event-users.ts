// SPDX-License-Identifier: Apache-2.0
import type { EventType } from '@shortlink/common/admin/audit-events.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { AuditEvent } from '../../src/core/statemachine/rows/event-row.ts';
import { EventLedger } from '../checkers/event-ledger.ts';
import type { Gateway } from '../process/gateway.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { SimRandom } from '../world/sim-random.ts';
import { callNode } from './call-node.ts';
import type { Connections } from './call-node.ts';
import { rejectionText } from './rejections.ts';

export interface EventUsersOptions extends Connections {
  readonly nodes: readonly SimNode[];
  readonly isWanted: boolean;
}

const writers = 3;
const thinkMaxUs = 500_000;
const stepsPerLink = 8;
/** These prefixes are spread over the key space, so that the links are in different shards. */
const prefixes = ['B', 'b', 'k', 's'];
const batchCreator = 'audited batches';
const batchesMax = 200;
const finalFailuresMax = 10;

interface Step {
  readonly code: string;
  readonly number: number;
  /** The link's revision before the step. */
  readonly ifRevision: number;
}

/**
 * Simulates an audit log consumer and several clients that each change their own links. The clients retry each change
 * until they know its outcome, so the simulator knows exactly which events the log must contain.
 */
export class EventUsers {
  readonly #options: EventUsersOptions;
  readonly #ledger: EventLedger;
  readonly #consumed: AuditEvent[] = [];
  #cursor: string | undefined;
  #batches = 0;
  #running = 0;
  #isStopped = false;

  constructor(options: EventUsersOptions) {
    this.#options = options;
    this.#ledger = new EventLedger(options.violations);
  }

  get isIdle(): boolean {
    return this.#running === 0;
  }

  start(): void {
    if (!this.#options.isWanted) return;
    for (let i = 0; i < writers; i++) void this.#repeat(`event writer ${i}`, async (random) => this.#write(random));
    void this.#repeat('event consumer', async (random) => this.#consume(random));
  }

  stop(): void {
    this.#isStopped = true;
  }

  /**
   * Checks that both the consumer and a new reader get exactly one event for each change. Call this after the faults
   * are healed.
   */
  async readThrough(node: SimNode): Promise<void> {
    if (!this.#options.isWanted || this.#ledger.isEmpty) return;
    const query = { creatorId: batchCreator, limit: limits.listMaxLinks };
    const listed = await this.#retry(node, async ({ links, deadlineMs }) =>
      links.list(query, { deadlineMs, consistency: 'linearizable' }),
    );
    for (const { code, revision, url } of listed?.links ?? []) {
      this.#ledger.expect(code, 'link.created', revision);
      this.#ledger.expectFirstUrl(code, url);
    }
    await this.#readToEnd(node, 'a new reader', [], undefined);
    await this.#readToEnd(node, 'the consumer', [...this.#consumed], this.#cursor);
  }

  async #readToEnd(node: SimNode, reader: string, events: AuditEvent[], start: string | undefined): Promise<void> {
    for (let [cursor, more] = [start, true]; more;) {
      const next = { cursor, limit: 200 };
      const page = await this.#retry(node, async (gateway) =>
        gateway.events.list(next, { deadlineMs: gateway.deadlineMs }),
      );
      if (page === undefined) return;
      events.push(...page.events);
      ({ cursor, more } = page);
    }
    this.#ledger.check(`${reader} on ${node.name}`, events);
  }

  async #repeat(name: string, work: (random: SimRandom) => Promise<void>): Promise<void> {
    const { world } = this.#options;
    const random = world.random(name);
    this.#running++;
    while (!this.#isStopped) {
      await world.sleep(random.int(thinkMaxUs));
      await work(random);
    }
    this.#running--;
  }

  async #write(random: SimRandom): Promise<void> {
    const { world, nodes } = this.#options;
    if (this.#batches++ < batchesMax) {
      // The batch has no idempotency key, so its outcome may stay unknown. The final check therefore lists the links
      // that were created.
      const links = [1, 2, 3].map((i) => ({ url: `https://example.com/${i}`, creatorId: batchCreator }));
      await callNode(this.#options, random.pick(nodes), async (gateway) => gateway.createBatch(links));
    }
    const code = `${random.pick(prefixes)}e${random.int(2 ** 30)}`;
    this.#ledger.expectFirstUrl(code, urlOfStep(0));
    let [type, ifRevision]: [EventType, number] = ['link.created', 0];
    for (let number = 0; number < stepsPerLink && !this.#isStopped; number++) {
      const step = { code, number, ifRevision };
      let outcome: number | string | undefined;
      // Some requests are sent again after their response has arrived, as if that response had been lost.
      while (outcome === undefined || random.chance(0.2)) {
        await world.sleep(random.int(thinkMaxUs));
        const attempt = async (gateway: Gateway) => change(gateway, type, step).catch(rejectionText);
        outcome = (await callNode(this.#options, random.pick(nodes), attempt)) ?? outcome;
      }
      // A retry is rejected if clock errors have caused its idempotency key to expire early.
      if (typeof outcome === 'string') return this.#ledger.abandon(code);
      this.#ledger.expect(code, type, (ifRevision = outcome));
      const others = ['link.updated', 'link.updated', 'link.transferred', 'link.deleted'] as const;
      type = type === 'link.deleted' ? 'link.restored' : random.pick(others);
    }
  }

  async #consume(random: SimRandom): Promise<void> {
    const { nodes, violations } = this.#options;
    const query = { cursor: this.#cursor, limit: random.pick([3, 50, 200]) };
    const page = await callNode(this.#options, random.pick(nodes), async (gateway) =>
      gateway.events.list(query, { deadlineMs: gateway.deadlineMs }),
    );
    if (page === undefined) return;
    this.#cursor = page.cursor;
    this.#consumed.push(...page.events);
    const event = page.events.findLast(({ url }) => stepOf(url) !== undefined);
    if (event === undefined) return;
    for (const node of nodes) {
      const url = await callNode(this.#options, node, async (gateway) =>
        gateway.follow(event.subject).catch(rejectionText),
      );
      if ((stepOf(url) ?? Infinity) < (stepOf(event.url) ?? 0))
        violations.add('linearizability', `${node.name} redirects to ${url} after the event for ${event.url}`);
    }
  }

  async #retry<T>(node: SimNode, work: (gateway: Gateway) => Promise<T>): Promise<T | undefined> {
    for (let failures = 0; failures < finalFailuresMax; failures++) {
      const value = await callNode(this.#options, node, work);
      if (value !== undefined) return value;
      await this.#options.world.sleep(thinkMaxUs);
    }
    this.#options.violations.add('liveness', `${node.name} cannot read the audit log after healing`);
    return undefined;
  }
}

function urlOfStep(number: number): string {
  return `https://example.com/step/${number}`;
}

function stepOf(url: string | undefined): number | undefined {
  const [, number] = /\/step\/(\d+)$/.exec(url ?? '') ?? [];
  return number === undefined ? undefined : Number(number);
}

/** Makes a change that must yield an event of the given type, and returns the revision of the change. */
async function change(gateway: Gateway, type: EventType, { code, number, ifRevision }: Step): Promise<number> {
  const { links, changes, deadlineMs } = gateway;
  const options = { deadlineMs, idempotencyKey: `${code} ${number}` };
  const url = urlOfStep(number);
  if (type === 'link.created') return (await links.create({ code, url }, options)).revision;
  if (type === 'link.deleted') return links.delete(code, { ...options, ifRevision });
  if (type === 'link.restored') return (await links.restore(code, { ...options, ifRevision })).revision;
  if (type === 'link.transferred')
    return (await links.transfer(code, `owner ${number}`, { ...options, ifRevision })).revision;
  if (number % 2 === 0) return (await links.update(code, { url, ifRevision }, options)).revision;
  const update = { type: 'updateLink', code, changes: { url, ifRevision } } as const;
  return (await changes.change([update, { type: 'writeKey', key: utf8(code), value: utf8(url) }], options)).revision;
}

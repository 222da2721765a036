// SPDX-License-Identifier: Apache-2.0
// Simulates an administrator who transfers and blocks links, one change at a time. Meanwhile, the owners watch their
// own links.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterMap } from '../../src/core/cluster/cluster-map.ts';
import type { WatchEvent } from '../../src/services/data/watch/watch.ts';
import type { Gateway } from '../process/gateway.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { SimRandom } from '../world/sim-random.ts';
import { callNode } from './call-node.ts';
import type { Connections } from './call-node.ts';
import { rejectionText } from './rejections.ts';

interface LinkOwnersOptions extends Connections {
  readonly nodes: readonly SimNode[];
  readonly newestMap: () => ClusterMap | undefined;
  readonly isWanted: boolean;
}

interface LinkState {
  readonly owner: string;
  readonly isBlocked: boolean;
}

const owners = ['ann', 'team:ops'] as const;
const url = 'https://example.com/owned';
const stepsPerLink = 5;
const maxTries = 4;

export class LinkOwners {
  readonly #options: LinkOwnersOptions;
  /**
   * The acknowledged state of each link. If a change to a link has an unknown outcome, that link is no longer tracked.
   */
  readonly #links = new Map<string, LinkState>();
  /** The codes that each owner's watch has reported. */
  readonly #watched = new Map<string, Set<string>>(owners.map((owner) => [owner, new Set()]));
  #isStopped = false;
  #isWatching = true;
  isIdle = true;

  constructor(options: LinkOwnersOptions) {
    this.#options = options;
  }

  start(): void {
    if (!this.#options.isWanted) return;
    this.isIdle = false;
    void this.#run().finally(() => (this.isIdle = true));
    for (const owner of owners) void this.#watch(owner);
  }

  stop(): void {
    this.#isStopped = true;
  }

  /**
   * Checks that each owner's watch eventually reports all of that owner's links and no others. Then closes the watches.
   */
  async checkWatches(): Promise<void> {
    const { world, violations } = this.#options;
    const fault = (): string | undefined =>
      [...this.#watched].map(([owner, codes]) => this.#mismatchOf(owner, codes)).find((one) => one !== undefined);
    for (let seconds = 0; seconds < 30 && fault() !== undefined; seconds++) await world.sleep(1_000_000);
    this.#isWatching = false;
    if (fault() !== undefined) violations.add('link owners', `the watch for owner ${fault()}`);
  }

  /** Checks that `node` lists the correct links for both owners. */
  async readThrough(node: SimNode): Promise<void> {
    if (this.#links.size === 0) return;
    for (const owner of owners) {
      const links = await callNode(this.#options, node, async (gateway) => gateway.listLinks(owner));
      const fault = links && this.#mismatchOf(owner, new Set(links.map(({ code }) => code)));
      if (fault !== undefined)
        this.#options.violations.add('link owners', `on ${node.name}, the link list for owner ${fault}`);
    }
  }

  #mismatchOf(owner: string, codes: ReadonlySet<string>): string | undefined {
    const wrong = [...this.#links].find(([code, link]) => codes.has(code) !== (link.owner === owner));
    return (
      wrong && `${owner} ${codes.has(wrong[0]) ? 'includes' : 'omits'} ${wrong[0]}, which belongs to ${wrong[1].owner}`
    );
  }

  async #run(): Promise<void> {
    const { world, newestMap } = this.#options;
    const random = world.random('link owners');
    for (let n = 0; !this.#isStopped; n++) {
      await world.sleep(random.int(500_000));
      const map = newestMap();
      if (map === undefined) continue;
      const code = `${random.pick(['a', 'h', 'r', 'z'])}owned${n}`;
      const owner = random.pick(owners);
      const created = await this.#retry(random, async (gateway) =>
        gateway.create({ url, code, creatorId: owner }, code),
      );
      let state: LinkState | undefined = created === undefined ? undefined : { owner, isBlocked: false };
      for (let step = 0; state !== undefined && step < stepsPerLink && !this.#isStopped; step++) {
        // These visits also fill the caches, which the next change must then invalidate.
        await this.#visit(code, state);
        await world.sleep(random.int(300_000));
        await this.#visit(code, state);
        state = await this.#change(code, state, `${code}-${step}`, random);
      }
      if (state !== undefined) this.#links.set(code, state);
    }
  }

  /** Returns the state after a random change, or undefined if the outcome is unknown. */
  async #change(code: string, state: LinkState, key: string, random: SimRandom): Promise<LinkState | undefined> {
    const action = random.pick(['transfer', 'transfer', 'block', 'enable'] as const);
    const owner = state.owner === owners[0] ? owners[1] : owners[0];
    const outcome = await this.#retry(random, async ({ links, deadlineMs }) => {
      const options = { deadlineMs, idempotencyKey: key };
      try {
        if (action === 'block') await links.setBlocked(code, !state.isBlocked, options);
        else if (action === 'transfer') await links.transfer(code, owner, options);
        else await links.update(code, { disabled: false }, options);
        return 'applied';
      } catch (error) {
        if (error instanceof ServiceError && error.kind === 'linkBlocked') return 'rejected';
        throw error;
      }
    });
    if (outcome === undefined) return undefined;
    if (action === 'block') return { ...state, isBlocked: !state.isBlocked };
    if ((outcome === 'rejected') !== state.isBlocked)
      this.#options.violations.add(
        'blocked links',
        `${action} of ${code} was wrongly ${outcome} (blocked: ${state.isBlocked})`,
      );
    return action === 'transfer' && outcome === 'applied' ? { ...state, owner } : state;
  }

  /** Checks the redirect and a lease read on every node. */
  async #visit(code: string, { owner, isBlocked }: LinkState): Promise<void> {
    const { nodes, violations } = this.#options;
    const visit = async (node: SimNode): Promise<void> =>
      callNode(this.#options, node, async (gateway) => {
        const [link, destination] = await Promise.all([
          gateway.links.get(code, { deadlineMs: gateway.deadlineMs, consistency: 'lease' }),
          gateway.redirect(code).catch(rejectionText),
        ]);
        return { link, destination };
      }).then((seen) => {
        if (seen !== undefined && seen.link.creatorId !== owner)
          violations.add('link owners', `${code} belongs to ${owner}, but ${node.name} returns ${seen.link.creatorId}`);
        if (seen !== undefined && (seen.destination !== url) !== isBlocked)
          violations.add(
            'blocked links',
            `${node.name} wrongly resolves ${code} to ${seen.destination} (blocked: ${isBlocked})`,
          );
      });
    await Promise.all(nodes.map(visit));
  }

  async #retry<T>(random: SimRandom, work: (gateway: Gateway) => Promise<T>): Promise<T | undefined> {
    for (let tries = 0; tries < maxTries; tries++) {
      const result = await callNode(this.#options, random.pick(this.#options.nodes), work);
      if (result !== undefined) return result;
      await this.#options.world.sleep(random.between(10_000, 400_000));
    }
    return undefined;
  }

  async #watch(owner: string): Promise<void> {
    const { world, nodes, gatewayOf } = this.#options;
    const random = world.random(`watch of ${owner}`);
    let token: string | undefined;
    while (this.#isWatching) {
      await world.sleep(random.between(1_000, 500_000));
      const gateway = gatewayOf(random.pick(nodes));
      if (gateway === undefined) continue;
      const untilUs = world.nowUs + random.between(1_000_000, 10_000_000);
      try {
        const watch = gateway.watches.open({ codes: [], keys: [], ranges: [], creators: [owner] }, token);
        while (this.#isWatching && world.nowUs < untilUs) {
          const event = await Promise.race([watch.next(), gateway.death, world.sleep(untilUs - world.nowUs)]);
          if (event === undefined) break;
          token = event.type === 'reset' ? undefined : event.token;
          this.#take(owner, event);
        }
        watch.close();
      } catch (error) {
        if (!(error instanceof ServiceError)) throw error;
      }
    }
  }

  #take(owner: string, event: WatchEvent): void {
    const codes = this.#watched.get(owner);
    if (event.type === 'reset') codes?.clear();
    for (const change of event.type === 'changes' ? event.changes : []) {
      if (change.kind !== 'link') continue;
      if (change.link === undefined) codes?.delete(change.code);
      else codes?.add(change.code);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { Gateway } from '../process/gateway.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { History, HistoryKind, OperationInput, OperationOutput, RecordedOperation } from '../world/history.ts';
import type { SimRandom } from '../world/sim-random.ts';
import { Batch } from './batches.ts';
import { callNode } from './call-node.ts';
import type { Connections } from './call-node.ts';
import { rejectionOf, rejectionText } from './rejections.ts';

export interface WorkloadOptions extends Connections {
  readonly nodes: readonly SimNode[];
  readonly history: History;
  readonly clients: number;
  /** Mean time that a client waits between two operations. */
  readonly thinkMs: number;
  readonly operationsPerKeySet: number;
}

/** The maximum number of attempts for one client operation. All attempts have the same idempotency key. */
const maxTries = 4;
/** The maximum number of read attempts after all faults are healed. */
const finalTries = 8;
const keysPerSet = 6;
const oldKeysChance = 0.2;
const batchMaxLinks = 3;
/** A value that a client has read, for compare-and-swap. */
interface Seen {
  readonly value: string;
  readonly revision: number;
}

/** The retry policy of an operation. */
interface Retries {
  readonly max: number;
  /** Waits, and returns the node for the next attempt. */
  readonly next: (node: SimNode) => Promise<SimNode>;
}

interface Completion<T> {
  readonly value: T;
  readonly isFirstTry: boolean;
}

/**
 * Simulates clients that create, change, delete and read the same few links and keys through the production services.
 */
export class Workload {
  /** The destination of each link that has a generated code. These destinations must never change. */
  readonly generated = new Map<string, string>();
  readonly #options: WorkloadOptions;
  readonly #batches: Batch[] = [];
  /** The latest value that was read, by key. */
  readonly #seen = new Map<string, Seen>();
  /** The revision of each value, by key and value. */
  readonly #revisions = new Map<string, number>();
  #values = 0;
  #started = 0;
  #isStopped = false;
  #running = 0;

  constructor(options: WorkloadOptions) {
    this.#options = options;
  }

  /** The number of operations that have begun. */
  get startedCount(): number {
    return this.#started;
  }

  get isIdle(): boolean {
    return this.#running === 0;
  }

  start(): void {
    for (let client = 0; client < this.#options.clients; client++) {
      this.#running++;
      void this.#runClient(client, this.#options.world.random(`client ${client}`)).finally(() => {
        this.#running--;
      });
    }
  }

  /** Stops the clients after their current operations. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Reads a key through one node and adds the read to the history. Returns false if the node does not respond. */
  async readThrough(node: SimNode, kind: HistoryKind, key: string): Promise<boolean> {
    const { history, clients } = this.#options;
    const operation = history.call(kind, clients, { f: 'get', key });
    const response = await this.#retry(node, this.#atSameNode(), (at) => this.#attempt(at, operation, undefined));
    if (response === undefined) history.giveUp(operation);
    else history.response(operation, response.value);
    return response !== undefined;
  }

  /** Resolves a generated code through one node, and returns its destination. */
  async resolveThrough(node: SimNode, code: string): Promise<string> {
    const response = await this.#retry(node, this.#atSameNode(), (at) =>
      this.#request(at, (gateway) => gateway.destinationOf(code).catch(rejectionText)),
    );
    return response?.value ?? 'nothing';
  }

  async #runClient(client: number, random: SimRandom): Promise<void> {
    const { world, thinkMs } = this.#options;
    let node = this.#pickNode(random);
    while (!this.#isStopped) {
      await world.sleep(random.int(2 * thinkMs * 1_000));
      if (this.#isStopped) return;
      this.#started++;
      if (random.chance(0.2)) node = this.#pickNode(random);
      const succeeded = await this.#runNext(client, node, random);
      if (!succeeded) node = this.#pickNode(random);
    }
  }

  async #runNext(client: number, node: SimNode, random: SimRandom): Promise<boolean> {
    const choice = random.int(100);
    if (choice < 6) return this.#createBatch(node, random);
    if (choice < 15) return this.#createGenerated(node, random);
    if (choice < 22) return this.#revisit(node, random);
    return this.#runOne(client, node, random);
  }

  /** Chooses a node that has been started at least once. */
  #pickNode(random: SimRandom): SimNode {
    return random.pick(this.#options.nodes.filter(({ lastNodeId }) => lastNodeId !== undefined));
  }

  async #runOne(client: number, first: SimNode, random: SimRandom): Promise<boolean> {
    const operation = random.chance(0.5) ? this.#nextLink(client, random) : this.#nextKv(client, random);
    return this.#finish(operation, first, random);
  }

  /** Changes a link that no other client writes to. Returns false if the outcome is unknown. */
  async edit(client: number, change: OperationInput, random: SimRandom): Promise<boolean> {
    this.#started++;
    const operation = this.#options.history.call('link', client, change);
    await this.#finish(operation, this.#pickNode(random), random);
    return operation.output !== undefined;
  }

  /**
   * Retries an operation until a node responds, and records the outcome. Returns true if the first attempt got a
   * response.
   */
  async #finish(operation: RecordedOperation, first: SimNode, random: SimRandom): Promise<boolean> {
    const { history } = this.#options;
    const idempotencyKey = `${operation.process}-${this.#started}`;
    const response = await this.#retry(first, this.#atAnyNode(random), (node) =>
      this.#attempt(node, operation, idempotencyKey),
    );
    if (response === undefined) history.giveUp(operation);
    else history.response(operation, response.value);
    return response?.isFirstTry ?? false;
  }

  /** Usually picks the newest key set, and sometimes an old one whose rows have left the hot tier. */
  #pickSet(random: SimRandom): number {
    const newest = Math.floor(this.#started / this.#options.operationsPerKeySet);
    return random.chance(oldKeysChance) ? random.int(newest + 1) : newest;
  }

  #nextLink(client: number, random: SimRandom): RecordedOperation {
    const set = this.#pickSet(random);
    const key = `${random.pick(['a', 'h', 'r', 'z'])}x${set}-${random.int(keysPerSet / 2)}`;
    const value = `https://example.com/${this.#values++}`;
    const choice = random.int(100);
    const input: OperationInput =
      choice < 30
        ? { f: 'create', key, value }
        : choice < 65
          ? { f: 'get', key }
          : choice < 92
            ? { f: 'update', key, value }
            : { f: 'delete', key };
    return this.#options.history.call('link', client, input);
  }

  #nextKv(client: number, random: SimRandom): RecordedOperation {
    const set = this.#pickSet(random);
    const key = `${random.pick(['b', 'k', 's'])}k${set}-${random.int(keysPerSet / 3)}`;
    const value = `v${this.#values++}`;
    const choice = random.int(100);
    const seen = this.#seen.get(key);
    const input: OperationInput =
      choice < 35
        ? { f: 'put', key, value }
        : choice < 70
          ? { f: 'get', key }
          : choice < 92
            ? { f: 'cas', key, from: seen?.value ?? null, to: value }
            : { f: 'delete', key };
    return this.#options.history.call('kv', client, input);
  }

  /** Creates a link outside the client loops. The link has a generated code and is never changed. */
  async createOne(node: SimNode, random: SimRandom): Promise<void> {
    this.#started++;
    await this.#createGenerated(node, random);
  }

  async #createGenerated(first: SimNode, random: SimRandom): Promise<boolean> {
    const url = `https://example.com/generated/${this.#values++}`;
    const idempotencyKey = `generated-${this.#started}`;
    const response = await this.#retry(first, this.#atAnyNode(random), (node) =>
      this.#request(node, (gateway) => gateway.create({ url }, idempotencyKey)),
    );
    if (response === undefined) return false;
    const code = response.value;
    const other = this.generated.get(code);
    if (other !== undefined)
      this.#options.violations.add('unique codes', `code ${code} was given to ${other} and to ${url}`);
    this.generated.set(code, url);
    return response.isFirstTry;
  }

  /**
   * Checks a link that is never changed. Whether the link is hot or cold, it must keep its destination, and its code
   * must not be reused.
   */
  async #revisit(node: SimNode, random: SimRandom): Promise<boolean> {
    const { violations } = this.#options;
    const known = [...this.generated];
    if (known.length === 0) return true;
    const [code, url] = random.pick(known);
    if (random.chance(0.6)) {
      const found = await this.#request(node, async (gateway) => gateway.destinationOf(code).catch(rejectionText));
      if (found !== undefined && found !== url)
        violations.add(
          'durability',
          `link ${code} was acknowledged with destination ${url}; ${node.name} finds ${found}`,
        );
      return found !== undefined;
    }
    const link = { url: `https://example.com/${this.#values++}`, code };
    if (this.#values % 2 === 0)
      return this.#reuseInBatch(node, link.url, [code, ...known.slice(0, 3).map(([one]) => one)]);
    const outcome = await this.#request(node, async (gateway) => gateway.create(link, undefined).catch(rejectionText));
    if (outcome !== undefined && outcome !== 'conflict')
      violations.add(
        'unique codes',
        `code ${code} already points to ${url}, but creating it again on ${node.name} returned ${outcome}`,
      );
    return outcome !== undefined;
  }

  /** Tries to create links with codes that are taken. Those of one shard share a command. */
  async #reuseInBatch(node: SimNode, url: string, codes: readonly string[]): Promise<boolean> {
    const links = [...new Set(codes)].map((code) => ({ url, code }));
    const outcomes = await this.#request(node, async (gateway) => gateway.createBatch(links));
    for (const outcome of outcomes ?? []) {
      if (outcome.ok)
        this.#options.violations.add(
          'unique codes',
          `a batch on ${node.name} took the code ${outcome.link.code} again`,
        );
    }
    return outcomes !== undefined;
  }

  /**
   * Creates a batch of links in one request. If the batch has an idempotency key, the client resends the batch through
   * a random node, as if the first response had been lost. If a batch gets no response, its links are checked at the
   * end of the run.
   */
  async #createBatch(node: SimNode, random: SimRandom): Promise<boolean> {
    const batch = new Batch(this.#batches.length, 1 + random.int(batchMaxLinks));
    this.#batches.push(batch);
    const send = async (to: SimNode): Promise<boolean> => {
      const codes = await this.#request(to, async (gateway) => {
        if (batch.isImport) return gateway.importBatch(batch.links);
        const outcomes = await gateway.createBatch(batch.links, batch.idempotencyKey);
        return outcomes.map((outcome) => (outcome.ok ? outcome.link.code : undefined));
      });
      batch.recordCodes(codes ?? []);
      return codes !== undefined && !codes.includes(undefined);
    };
    const isCreated = await send(node);
    if (batch.idempotencyKey !== undefined) await send(await this.#atAnyNode(random).next(node));
    return isCreated;
  }

  /** Lists the links of each batch through one node, and checks them. */
  async checkBatches(node: SimNode): Promise<void> {
    for (const batch of this.#batches) {
      const response = await this.#retry(node, this.#atSameNode(), (at) =>
        this.#request(at, (gateway) => gateway.listLinks(batch.creatorId)),
      );
      const fault =
        response === undefined
          ? `${node.name} cannot list ${batch.creatorId} after healing`
          : batch.mismatchOf(response.value);
      if (fault !== undefined) this.#options.violations.add('batches', fault);
    }
  }

  /** Repeats `attempt` until it returns a value. Returns undefined if all tries fail. */
  async #retry<T>(
    first: SimNode,
    { max, next }: Retries,
    attempt: (node: SimNode) => Promise<T | undefined>,
  ): Promise<Completion<T> | undefined> {
    let node = first;
    for (let tries = 0; tries < max; tries++) {
      const value = await attempt(node);
      if (value !== undefined) return { value, isFirstTry: tries === 0 };
      node = await next(node);
    }
    return undefined;
  }

  /** Clients retry on a random node. */
  #atAnyNode(random: SimRandom): Retries {
    const next = async (): Promise<SimNode> => {
      await this.#options.world.sleep(random.between(10_000, 400_000));
      return this.#pickNode(random);
    };
    return { max: maxTries, next };
  }

  /** The final reads must succeed on every node, so they retry on the same node. */
  #atSameNode(): Retries {
    const next = async (node: SimNode): Promise<SimNode> => {
      await this.#options.world.sleep(500_000);
      return node;
    };
    return { max: finalTries, next };
  }

  /** Tries an operation once. Returns undefined if its outcome is unknown. */
  async #attempt(
    node: SimNode,
    operation: RecordedOperation,
    idempotencyKey: string | undefined,
  ): Promise<OperationOutput | undefined> {
    return this.#request(node, async (gateway) => {
      try {
        return await this.#perform(gateway, operation, idempotencyKey);
      } catch (error) {
        const output = rejectionOf(error);
        if (output === undefined) throw error;
        return output;
      }
    });
  }

  async #perform(
    gateway: Gateway,
    { kind, input }: RecordedOperation,
    idempotencyKey: string | undefined,
  ): Promise<OperationOutput> {
    const { key } = input;
    switch (input.f) {
      case 'get': {
        if (kind === 'link') return { result: 'ok', value: await gateway.destinationOf(key) };
        const row = await gateway.getKey(utf8(key));
        if (row === undefined) return { result: 'absent' };
        const value = fromUtf8(row.value);
        this.#recordValue(key, { value, revision: row.revision });
        return { result: 'ok', value };
      }
      case 'create':
        await gateway.create({ url: input.value, code: key }, idempotencyKey);
        return { result: 'ok' };
      case 'update':
        await gateway.updateLink(key, input.value, idempotencyKey);
        return { result: 'ok' };
      case 'restore':
        await (input.byImport === true
          ? gateway.replaceLink(key, input.value)
          : gateway.restoreLink(key, idempotencyKey));
        return { result: 'ok' };
      case 'delete': {
        if (kind === 'kv') return { result: (await gateway.deleteKey(utf8(key), idempotencyKey)) ? 'ok' : 'absent' };
        await gateway.deleteLink(key, idempotencyKey);
        return { result: 'ok' };
      }
      case 'put':
        await gateway.putKey(utf8(key), utf8(input.value), { idempotencyKey, ifRevision: undefined });
        return { result: 'ok' };
      case 'cas': {
        const ifRevision = input.from === null ? 0 : this.#revisionOf(key, input.from);
        await gateway.putKey(utf8(key), utf8(input.to), { idempotencyKey, ifRevision });
        return { result: 'ok' };
      }
    }
  }

  /** Records a value that was read, and checks that every read of this value reports the same revision. */
  #recordValue(key: string, seen: Seen): void {
    this.#seen.set(key, seen);
    const name = `${key} ${seen.value}`;
    const known = this.#revisions.get(name) ?? seen.revision;
    this.#revisions.set(name, known);
    if (known === seen.revision) return;
    this.#options.violations.add(
      'revisions',
      `${key} has the value ${seen.value} at revisions ${known} and ${seen.revision}`,
    );
  }

  #revisionOf(key: string, value: string): number {
    return this.#revisions.get(`${key} ${value}`) ?? 0;
  }

  async #request<T>(node: SimNode, work: (gateway: Gateway) => Promise<T>): Promise<T | undefined> {
    return callNode(this.#options, node, work);
  }
}

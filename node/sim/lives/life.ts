// SPDX-License-Identifier: Apache-2.0
import { healthStates } from '@shortlink/common/admin/health-states.ts';
import { asServiceError } from '../../src/services/shared/result-errors.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { World } from '../world/world.ts';
import { awaitHealth, followAdvice } from './administrator.ts';
import { Installation } from './installation.ts';
import { restore } from './restore-command.ts';
import type { Store } from './store.ts';
import { dayMs, minuteMs, sleep, trueTimeMs, yearMs } from './time.ts';
import { Users } from './users.ts';
import { Violation } from './violation.ts';
import type { Guarantee } from './violation.ts';

/** The documented time within which a cluster notices that its newest backup is gone. */
const detectionMs = 10 * minuteMs;
/** The world counts microseconds, which are exact for 285 years. */
const lifeMaxUs = 280 * yearMs * 1000;

/** One installation and its users, with the checks of the promises. Odd seeds have one node, and even seeds three. */
export class Life {
  readonly world: World;
  readonly random: SimRandom;
  readonly cluster: Installation;
  readonly users: Users;
  /** The promise that a failure would violate now. */
  #guarantee: Guarantee = 'clusters recover';
  #violation: Violation | undefined;

  constructor(world: World) {
    this.world = world;
    this.random = world.random('life');
    this.users = new Users(world);
    const nodes = world.seed % 2 === 1 ? 1 : 3;
    this.cluster = new Installation({
      world,
      name: 'node',
      nodes,
      shards: this.random.pick([1, 1, 2]),
      hasDirectories: nodes === 1 && this.random.chance(0.7),
      onDefect: (error) => this.#fail(error),
    });
  }

  /** Runs the simulation until `script` ends, and returns the first violation. */
  async run(script: (life: Life) => Promise<void>): Promise<Violation | undefined> {
    let isOver = false;
    void script(this).then(
      () => (isOver = true),
      (error: unknown) => this.#fail(error),
    );
    await this.world.run(lifeMaxUs, () => isOver || this.#violation !== undefined);
    return this.#violation ?? (isOver ? undefined : new Violation(this.#guarantee, 'a step never ended'));
  }

  /** Forms the cluster, and gives it chunks and backups. */
  async begin(): Promise<void> {
    const { cluster, users, world } = this;
    const { nodes, shards, hasDirectories } = cluster.options;
    this.note(`nodes: ${nodes}, shards: ${shards}, stores: ${hasDirectories ? 'directories' : 'buckets'}`);
    await cluster.start();
    await sleep(world, 10_000);
    await users.write(cluster, 20);
    await cluster.pass(2 * dayMs);
    await this.checkRecovery();
  }

  note(step: string): void {
    this.world.note('step', step);
  }

  /** Attributes any failure during `check`, including the exit of a node, to `guarantee`. */
  async checking(guarantee: Guarantee, check: () => Promise<void>): Promise<void> {
    const outer = this.#guarantee;
    this.#guarantee = guarantee;
    await check();
    this.#guarantee = outer;
  }

  /** Lets the detection time pass, in strides that are short enough for timeouts and retries to follow each other. */
  async awaitDetection(): Promise<void> {
    await this.cluster.pass(detectionMs, detectionMs / 4);
  }

  /**
   * If backups are reported as current, restores `latest` on another machine, and compares its links with the model.
   * @returns whether they are reported as current.
   */
  async checkBackups(): Promise<boolean> {
    const asOfMs = await this.promisedRecoveryPointMs();
    this.note(asOfMs === undefined ? 'backups are not current' : 'backups are current, so a copy is restored');
    if (asOfMs === undefined) return false;
    const { chunks, call, engine } = this.cluster.anyNode();
    const { warning } = await chunks.backups.status(call);
    const choice = warning === undefined ? [] : [`--cluster=${engine.volume.clusterId}`];
    await this.#checkCopy(this.cluster.stores.backups, ['--backup=latest', ...choice], asOfMs);
    return true;
  }

  /**
   * If backups are reported as current without a warning, runs the guide's restore command on a copy of both stores.
   * @returns whether they are reported so.
   */
  async checkDocumentedRestore(): Promise<boolean> {
    const { cluster } = this;
    const asOfMs = await this.promisedRecoveryPointMs();
    const { chunks, call } = cluster.anyNode();
    if (asOfMs === undefined || (await chunks.backups.status(call)).warning !== undefined) return false;
    this.note('backups are current without a warning, so the documented restore is run on a copy of the stores');
    const copy = new Installation({ ...cluster.options, name: 'copy', nodes: 1 });
    copy.stores = { objects: cluster.stores.objects.copy(), backups: cluster.stores.backups.copy() };
    await this.#checkRestore(copy, ['--replace'], asOfMs);
    return true;
  }

  /** Checks that the object store of a healthy cluster can be restored too. */
  async checkCheckpoints(): Promise<void> {
    this.note('the cluster is healthy, so a copy is restored from its object store');
    await this.#checkCopy(this.cluster.stores.objects, [], trueTimeMs(this.world) - detectionMs);
  }

  /** Returns the time up to which the backups must have every write, or undefined if they are not reported as current. */
  async promisedRecoveryPointMs(): Promise<number | undefined> {
    const { chunks, call, config } = this.cluster.anyNode();
    const status = await chunks.backups.status(call).catch(asServiceError);
    if (status instanceof Error || status.last === undefined || status.problem !== undefined) return undefined;
    // `backup status` tolerates failing backups for another half interval, during which only the health reports them.
    const problems = await this.cluster.problems();
    const isWarned = problems.some(({ reason }) => healthStates[reason].affects.some((work) => work === 'backups'));
    return trueTimeMs(this.world) - config.backup.intervalMs * (isWarned ? 1.5 : 1) - detectionMs;
  }

  /** Checks that a cluster without faults becomes healthy, serves its users, and backs up new writes on schedule. */
  async checkRecovery(): Promise<void> {
    const { cluster, users } = this;
    await awaitHealth(cluster);
    await users.checkService(cluster);
    await users.write(cluster, 5);
    await cluster.pass(cluster.anyNode().config.backup.intervalMs + detectionMs, Infinity);
    await awaitHealth(cluster);
    if (!(await this.checkBackups())) throw new Error('the cluster is healthy, but its backups are not current');
    cluster.stores.objects.hasDelayedManifest = false;
  }

  async #checkCopy(from: Store, flags: readonly string[], asOfMs: number): Promise<void> {
    const copy = new Installation({ ...this.cluster.options, name: 'copy', nodes: 1 });
    const all = [`--from=${from.url}`, '--copy', ...flags, ...this.cluster.clusterFlag(from)];
    await this.#checkRestore(copy, all, asOfMs, from);
  }

  async #checkRestore(copy: Installation, flags: readonly string[], asOfMs: number, source?: Store): Promise<void> {
    await this.checking('current backups restore', async () => {
      await restore(copy, flags, { source });
      // A backup that was made with a fast clock restores that time too.
      await followAdvice(
        copy,
        (await copy.problems()).filter(({ reason }) => reason === 'ShardTimeAhead'),
      );
      await this.users.checkLinks(copy, asOfMs);
      await copy.crash();
    });
  }

  #fail(error: unknown): void {
    this.#violation ??= new Violation(this.#guarantee, error);
  }
}

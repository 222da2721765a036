// SPDX-License-Identifier: Apache-2.0
// Stores which ways to sign in each node allows. A stored suspension holds on every node and outlasts the options, so one
// node with other options, by mistake or during a rolling restart, must not cause it.
import { ServiceError } from '@shortlink/common/errors.ts';
import { isFlag, isObjectOf, isText } from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { jsonRecords } from '../records/json-records.ts';
import { newRecordStore } from '../records/records.ts';
import type { RecordStore } from '../records/records.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { ServiceDependencies } from '../shared/dependencies.ts';
import { currentMap } from '../shared/find-shard.ts';
import { hasPeopleLevel } from './people-level.ts';

interface Ways extends Checked<typeof isWays> {}
const isWays = isObjectOf({ issuer: isText, invitations: isFlag });

/** All methods throw ServiceError. */
export class SignInOptions {
  readonly #dependencies: ServiceDependencies;
  readonly #store: RecordStore<Ways>;
  readonly #own: Ways;
  #isPublished = false;

  constructor(dependencies: ServiceDependencies, own: Ways) {
    this.#dependencies = dependencies;
    this.#own = own;
    this.#store = newRecordStore(dependencies, jsonRecords('signInOptions', isWays));
  }

  /** Stores this node's options, once the feature level allows it. */
  async publish({ deadlineMs }: CallOptions): Promise<void> {
    if (this.#isPublished || !hasPeopleLevel(this.#dependencies)) return;
    const response = await this.#dependencies.shards.admin({ type: 'status' }, { deadlineMs });
    const nodeId = response.type === 'status' ? response.status.nodeId : undefined;
    if (nodeId === undefined) throw new ServiceError('unavailable', 'this node does not know its ID yet');
    if (!(await this.#areOn(nodeId, { deadlineMs }))) await this.#store.put(nodeId, this.#own, { deadlineMs });
    this.#isPublished = true;
  }

  /** Whether every member that is not OUT has published this node's options. */
  async areShared(options: CallOptions): Promise<boolean> {
    if (!hasPeopleLevel(this.#dependencies)) return false;
    const members = currentMap(this.#dependencies.shards).nodes.filter(({ isOut }) => !isOut);
    return (await Promise.all(members.map(async ({ id }) => this.#areOn(id, options)))).every(Boolean);
  }

  async #areOn(nodeId: string, { deadlineMs }: CallOptions): Promise<boolean> {
    const ways = (await this.#store.get(nodeId, linearizable({ deadlineMs })))?.value;
    return ways?.issuer === this.#own.issuer && ways.invitations === this.#own.invitations;
  }
}

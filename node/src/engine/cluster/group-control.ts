// SPDX-License-Identifier: Apache-2.0
import type { ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import {
  hasFields,
  isCount,
  isFlag,
  isListOf,
  isObjectOf,
  isOneOf,
  isOptional,
  isVariant,
  isWithin,
} from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';
import type { GroupObservation } from '../../core/cluster/group-view.ts';
import { encodeJson, readShape } from '../../core/cluster/map-codec.ts';
import { equivalentConfStates } from '../../core/raft/confchange/restore.ts';
import { confChangeV2 } from '../../core/raft/model/conf-change.ts';
import type { ConfChangeSingle } from '../../core/raft/model/conf-change.ts';
import type { Clock } from '../../ports/clock.ts';
import { isCutRequest } from '../balance/probe-messages.ts';
import type { ProbeCommand } from '../balance/probe-messages.ts';
import type { ShardProbe } from '../balance/shard-probe.ts';
import type { Replica } from '../host/replica.ts';
import type { Replicas } from '../host/replicas.ts';
import { isConfState } from '../snapshots/snapshot-codec.ts';
import { errorPayload } from '../wire/respond.ts';
import type { Respond } from '../wire/respond.ts';
import type { RingWatch } from './ring-watch.ts';

interface ObserveCommand extends Checked<typeof isObserveCommand> {}
const isObserveCommand = isObjectOf({
  /** Requests a report that includes everything committed before the command arrived. */
  needsQuorum: isOptional(isFlag),
});

const quorumTimeoutMs = 2_000;

interface ConfChangeCommand extends Checked<typeof isConfChangeCommand> {}
const isConfChangeCommand = isObjectOf({
  changes: isListOf(
    hasFields<ConfChangeSingle>({
      type: isOneOf('addNode', 'removeNode', 'updateNode', 'addLearnerNode'),
      nodeId: isCount,
    }),
  ),
  /** The configuration for which the changes were planned. */
  observed: isConfState,
});

/** The control commands that the meta group leader sends to the leaders of other groups. */
export type GroupCommand =
  | ({ readonly type: 'observe' } & ObserveCommand)
  /** Requests the ring report from the meta group leader. */
  | { readonly type: 'ring' }
  | ({ readonly type: 'confChange' } & ConfChangeCommand)
  /** Slows down writes; see `ProposalPace.throttle`. */
  | { readonly type: 'throttle'; readonly intervalMs: number }
  | ProbeCommand
  | { readonly type: 'transfer'; readonly to: ReplicaId };

export function encodeGroupCommand(command: GroupCommand): Uint8Array {
  return encodeJson(command);
}

/** Executes control commands on a group's leader, such as configuration changes and leadership transfers. */
export class GroupControl {
  readonly #replicas: Replicas;
  readonly #ring: Pick<RingWatch, 'report'>;
  readonly #clock: Clock;
  readonly #probe: ShardProbe;

  constructor(replicas: Replicas, ring: Pick<RingWatch, 'report'>, clock: Clock, probe: ShardProbe) {
    this.#probe = probe;
    this.#replicas = replicas;
    this.#ring = ring;
    this.#clock = clock;
  }

  /** Executes a command. A configuration change is only proposed here; the next observation shows its effect. */
  execute(replica: Replica, payload: Uint8Array, respond: Respond): void {
    const command = readShape(payload, isGroupCommand);
    switch (command?.type) {
      case 'observe':
        return command.needsQuorum === true
          ? this.#observeWithQuorum(replica, respond)
          : respond('ok', encodeJson(observe(replica, this.#clock.monotonicMs())));
      case 'ring': {
        const report = replica.isMeta ? this.#ring.report() : undefined;
        return report === undefined
          ? respond('unavailable', errorPayload('this node does not lead the meta group'))
          : respond('ok', encodeJson(report));
      }
      case 'confChange': {
        // Reject a command that was planned for another configuration. This check cannot race with another change,
        // because Raft rejects a change while an earlier one is unapplied (P-I11).
        if (!equivalentConfStates(command.observed, replica.fullStatus().confState)) {
          return respond('refused', errorPayload('the group has changed since the command was planned'));
        }
        const outcome = replica.raw.proposeConfChange(confChangeV2(command.changes));
        this.#replicas.activate(replica);
        return outcome === 'ok'
          ? respond('ok', new Uint8Array(0))
          : respond('unavailable', errorPayload('another membership change is in progress'));
      }
      case 'throttle':
        replica.pace.throttle(this.#clock.monotonicMs(), command.intervalMs);
        return respond('ok', new Uint8Array(0));
      case 'load':
      case 'cut':
        return this.#probe.execute(replica, command, respond);
      case 'transfer':
        replica.raw.transferLeader(command.to);
        this.#replicas.activate(replica);
        return respond('ok', new Uint8Array(0));
      default:
        return respond('refused', errorPayload('unknown admin command; the nodes run different versions'));
    }
  }

  /** Reports through a linearizable read, so that a deposed leader cannot return stale state (P-I13). */
  #observeWithQuorum(replica: Replica, respond: Respond): void {
    replica.reads.add({
      ready: () => respond('ok', encodeJson(observe(replica, this.#clock.monotonicMs()))),
      failed: (message) => respond('unavailable', errorPayload(message)),
      deadlineMs: this.#clock.monotonicMs() + quorumTimeoutMs,
    });
    this.#replicas.activate(replica);
  }
}

const isGroupCommand = isVariant<'type', GroupCommand>('type', {
  observe: isObserveCommand,
  ring: hasFields<object>({}),
  confChange: isConfChangeCommand,
  throttle: hasFields<{ readonly intervalMs: number }>({ intervalMs: isWithin(0, 1000) }),
  load: hasFields<object>({}),
  cut: isCutRequest,
  transfer: hasFields<{ readonly to: ReplicaId }>({ to: isCount }),
});

export function observe(replica: Replica, nowMs: number): GroupObservation {
  const status = replica.fullStatus();
  const shard: ShardId = replica.shard;
  return {
    shard,
    leader: replica.lead,
    confState: status.confState,
    commit: status.hardState.commit,
    generations: replica.machine.status().generations,
    progress: status.progress.map(({ id, match, state }) => ({
      id,
      match: state === 'snapshot' ? 0 : match,
      recentActive: replica.isResponsive(id),
    })),
    load: replica.load(nowMs),
    ...(status.confState.learners.length > 0 && { lags: replica.lags.report(nowMs) }),
  };
}

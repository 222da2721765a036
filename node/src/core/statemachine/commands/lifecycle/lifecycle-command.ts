// SPDX-License-Identifier: Apache-2.0
import type { IgnoreReason } from '../../../lifecycle/transitions.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { formatStateHash } from '../../state/state-hash.ts';
import type { CommandSpec } from '../base/command-spec.ts';

type LifecycleSpec<Command> = Pick<
  CommandSpec<Command>,
  'number' | 'write' | 'read' | 'extension' | 'problem' | 'apply'
>;

/**
 * Builds the spec of a lifecycle command. Such commands are proposed by nodes directly to a shard, and change no links
 * or keys.
 */
export function lifecycleCommand<Command>(spec: LifecycleSpec<Command>): CommandSpec<Command> {
  return {
    ...spec,
    rows: () => [],
    links: undefined,
    adds: () => undefined,
    routingKeys: () => [],
    coldCheck: undefined,
    apply(context, command) {
      const hashBefore = formatStateHash(context.hasher);
      const result = spec.apply(context, command);
      // Every effect of these commands changes a lifecycle record, so a changed hash means that a record changed.
      if (formatStateHash(context.hasher) !== hashBefore) context.state.lifecycleVersion += 1;
      return result;
    },
  };
}

/** Returns the result of a lifecycle step: `done`, or the reason why it was ignored. */
export function verdict(ignored: IgnoreReason | undefined): CommandResult {
  return { kind: 'lifecycle', verdict: ignored ?? 'done' };
}

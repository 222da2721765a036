// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { NewRows } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { encodeRun, runKey, spanOf } from '../../statemachine/rows/event-run.ts';
import type { RunMember } from '../../statemachine/rows/event-run.ts';
import { namespaces } from '../../statemachine/rows/keys.ts';
import { encodeRecordRow } from '../../statemachine/rows/record-row.ts';
import { encodeRunMark } from './link-origin.ts';

/** Collects the links that one entry creates. It must be flushed before the shard's time or generation changes. */
export class RunWriter {
  readonly #keepMs: number;
  #members: RunMember[] = [];

  constructor(keepMs: number) {
    this.#keepMs = keepMs;
  }

  /** Returns the context for a command that creates links. Their rows get a mark that refers to the run. */
  marking(context: ApplyContext): ApplyContext {
    const runMark = encodeRunMark({ keepMs: this.#keepMs, offsetMs: context.state.correction?.offsetMs });
    return { ...context, runMark };
  }

  add(context: ApplyContext, member: RunMember): void {
    const first = this.#members[0];
    if (first !== undefined && spanOf(first.revision) !== spanOf(member.revision)) this.flush(context);
    this.#members.push(member);
  }

  flush(context: ApplyContext): void {
    if (this.#members.length === 0) return;
    const { timeMs, correction } = context.state;
    const members = this.#members.toReversed();
    const { revision } = defined(members[0], 'member of a run');
    const record = { value: encodeRun(members, revision), revision, expiresAtMs: timeMs + this.#keepMs };
    const key = runKey({ positionMs: timeMs + (correction?.offsetMs ?? 0), revision });
    const rows = new NewRows(context);
    rows.put(namespaces.record, key, encodeRecordRow(record));
    rows.count();
    this.#members = [];
  }
}

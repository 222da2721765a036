// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { NewRows, putRow } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { encodeRun, runKey, spanOf } from '../../statemachine/rows/event-run.ts';
import type { RunMember } from '../../statemachine/rows/event-run.ts';
import { namespaces } from '../../statemachine/rows/keys.ts';
import { encodeRecordRow } from '../../statemachine/rows/record-row.ts';
import { withRunMark } from '../rows/link-row.ts';
import { encodeRunMark } from './link-origin.ts';

/** Collects the links that one entry creates. It must be flushed before the shard's time or generation changes. */
export class RunWriter {
  readonly #keepMs: number;
  #members: RunMember[] = [];

  constructor(keepMs: number) {
    this.#keepMs = keepMs;
  }

  /** Returns the mark with which a link's row refers to its run. */
  mark({ state }: ApplyContext): Uint8Array {
    return encodeRunMark({ keepMs: this.#keepMs, offsetMs: state.correction?.offsetMs });
  }

  /** Adds a link to the run, and marks `row`, which the current command has just written. */
  add(context: ApplyContext, member: RunMember, row: Uint8Array): void {
    this.addMarked(context, member);
    putRow(context, namespaces.link, member.code, withRunMark(row, this.mark(context)));
  }

  /** Adds a link whose row has the mark already. */
  addMarked(context: ApplyContext, member: RunMember): void {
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

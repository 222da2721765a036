// SPDX-License-Identifier: Apache-2.0
import type { World } from './world.ts';

/** A client's operation on one key. Values are unique in a run, so each read identifies the write that it saw. */
export type OperationInput =
  | { readonly f: 'get'; readonly key: string }
  | { readonly f: 'delete'; readonly key: string }
  /** Links only. The operation fails if the code was ever used. */
  | { readonly f: 'create'; readonly key: string; readonly value: string }
  /** Links only. The operation fails unless the link exists. */
  | { readonly f: 'update'; readonly key: string; readonly value: string }
  /**
   * Links only. The operation undoes the last update or deletion. `value` is the destination that the link had before
   * that change. With `byImport`, it imports that destination instead of reading it from the link's history.
   */
  | { readonly f: 'restore'; readonly key: string; readonly value: string; readonly byImport?: boolean }
  | { readonly f: 'put'; readonly key: string; readonly value: string }
  /** If `from` is null, the key must be absent. */
  | { readonly f: 'cas'; readonly key: string; readonly from: string | null; readonly to: string };

export interface OperationOutput {
  readonly result: 'ok' | 'conflict' | 'absent' | 'gone';
  readonly value?: string | undefined;
}

export type HistoryKind = 'link' | 'kv';

export interface RecordedOperation {
  readonly kind: HistoryKind;
  readonly process: number;
  readonly input: OperationInput;
  /** The position of the call among all calls and returns in the history. */
  readonly calledAt: number;
  returnedAt: number | undefined;
  /** Undefined while the outcome is unknown. */
  output: OperationOutput | undefined;
}

/** A moment between two events of the history. */
export type Position = number;

/** A read that is added to the history after it has completed. It has no invocation or response events. */
export interface LaterRead {
  readonly process: number;
  readonly key: string;
  readonly output: OperationOutput;
  readonly called: Position;
  readonly returned: Position;
}

interface Event {
  readonly type: 'invoke' | 'ok' | 'info';
  readonly operation: RecordedOperation;
  readonly timeUs: number;
}

/** Records all client operations and responses in order, for the linearizability check. */
export class History {
  readonly operations: RecordedOperation[] = [];
  readonly #world: World;
  readonly #events: Event[] = [];
  /** Number of calls to `now` since the last event. */
  #ticks = 0;

  constructor(world: World) {
    this.#world = world;
  }

  call(kind: HistoryKind, process: number, input: OperationInput): RecordedOperation {
    const operation: RecordedOperation = {
      kind,
      process,
      input,
      calledAt: this.#events.length,
      returnedAt: undefined,
      output: undefined,
    };
    this.operations.push(operation);
    this.#record('invoke', operation);
    return operation;
  }

  /** Returns the current position, which is later than all recorded events and all positions returned so far. */
  now(): Position {
    return this.#events.length - 0.5 + ++this.#ticks / 1_000_000;
  }

  /** Adds a completed link read whose start was not recorded. */
  addRead({ process, key, output, called, returned }: LaterRead): void {
    const input: OperationInput = { f: 'get', key };
    this.operations.push({ kind: 'link', process, input, output, calledAt: called, returnedAt: returned });
  }

  response(operation: RecordedOperation, output: OperationOutput): void {
    operation.output = output;
    operation.returnedAt = this.#events.length;
    this.#record('ok', operation);
  }

  /** Marks the outcome of an operation as unknown. */
  giveUp(operation: RecordedOperation): void {
    this.#record('info', operation);
  }

  /** Returns the operations of one kind, link or key, in the file format that `npm run conformance:histories` uses. */
  toJsonl(kind: HistoryKind): string {
    const lines = [JSON.stringify({ history: kind, version: 1 })];
    for (const { type, operation, timeUs } of this.#events) {
      if (operation.kind !== kind) continue;
      const { process, input, output } = operation;
      const op = type === 'invoke' ? input : type === 'ok' ? { f: input.f, key: input.key, ...output } : undefined;
      lines.push(JSON.stringify({ process, type, op, time: timeUs }));
    }
    return `${lines.join('\n')}\n`;
  }

  #record(type: Event['type'], operation: RecordedOperation): void {
    this.#events.push({ type, operation, timeUs: this.#world.nowUs });
    this.#ticks = 0;
    const { process, input, output } = operation;
    const what = type === 'invoke' ? JSON.stringify(input) : type === 'ok' ? JSON.stringify(output) : '';
    this.#world.note(type, `${process} ${input.f} ${input.key} ${what}`);
  }
}

// SPDX-License-Identifier: Apache-2.0

/**
 * One event of a recorded history. `ok` is a response, which may be a rejection. `fail` means that the operation had no
 * effect. `info` means that the outcome is unknown: the operation may take effect at any time after its invocation, or
 * never.
 */
export type HistoryEvent<Input, Output> =
  | { readonly process: number; readonly type: 'invoke'; readonly input: Input; readonly time?: number | undefined }
  | { readonly process: number; readonly type: 'ok'; readonly output: Output; readonly time?: number | undefined }
  | { readonly process: number; readonly type: 'fail' | 'info'; readonly time?: number | undefined };

/** An invocation with its outcome. Positions are indexes into the events of the history. */
export interface Operation<Input, Output> {
  readonly process: number;
  readonly input: Input;
  /** The response, or undefined if the outcome is unknown. */
  readonly output: Output | undefined;
  readonly calledAt: number;
  /**
   * The position of the response. It is undefined if the outcome is unknown, in which case the operation never
   * completes.
   */
  readonly returnedAt: number | undefined;
}

export type Pairing<Input, Output> =
  | { readonly kind: 'paired'; readonly operations: readonly Operation<Input, Output>[] }
  | { readonly kind: 'malformed'; readonly message: string };

interface OpenCall<Input> {
  readonly input: Input;
  readonly calledAt: number;
}

/**
 * Pairs each invocation with its completion, and returns the operations in invocation order. Failed operations are
 * omitted. A process runs one operation at a time. After an `info` event, the process may start another operation, and
 * the earlier operation stays open permanently.
 */
export function pairOperations<Input, Output>(events: readonly HistoryEvent<Input, Output>[]): Pairing<Input, Output> {
  const operations: Operation<Input, Output>[] = [];
  const openCalls = new Map<number, OpenCall<Input>>();
  for (const [position, event] of events.entries()) {
    const { process } = event;
    const call = openCalls.get(process);
    if (event.type === 'invoke') {
      if (call !== undefined) return malformed(position, `process ${process} invokes before its last call has ended`);
      openCalls.set(process, { input: event.input, calledAt: position });
      continue;
    }
    if (call === undefined) return malformed(position, `process ${process} ends a call that it has not made`);
    openCalls.delete(process);
    if (event.type === 'info') operations.push(unknown(process, call));
    if (event.type === 'ok') operations.push({ process, ...call, output: event.output, returnedAt: position });
  }
  for (const [process, call] of openCalls) operations.push(unknown(process, call));
  operations.sort((a, b) => a.calledAt - b.calledAt);
  return { kind: 'paired', operations };
}

function unknown<Input, Output>(process: number, call: OpenCall<Input>): Operation<Input, Output> {
  return { process, ...call, output: undefined, returnedAt: undefined };
}

function malformed(position: number, message: string): { readonly kind: 'malformed'; readonly message: string } {
  return { kind: 'malformed', message: `event ${position + 1}: ${message}` };
}

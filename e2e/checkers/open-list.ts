// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import type { Operation } from './models/history.ts';

/** Returned when there is no further candidate. */
export const NONE = -1;

/**
 * The operations that the search has not yet placed in the linearization. They are stored in two doubly linked lists.
 * One list holds the call and return events of completed operations in history order. The other holds the call events
 * of pending operations. It takes O(1) time to remove or restore an operation (Wing & Gong's algorithm, as described in
 * Lowe, "Testing for linearizability", 2017).
 *
 * Node 2·i is the call of operation i, and node 2·i + 1 is its return. The last two nodes are the list heads.
 */
export interface OpenList {
  readonly completedCount: number;
  readonly operationCount: number;
  readonly next: Int32Array;
  readonly previous: Int32Array;
  /** Each node's position in the history. */
  readonly positions: Float64Array;
  readonly completedHead: number;
  readonly pendingHead: number;
}

/**
 * @param operations The completed operations, followed by the pending operations. Each group is in invocation order.
 */
export function createOpenList(operations: readonly Operation<unknown, unknown>[], completedCount: number): OpenList {
  const nodeCount = operations.length * 2 + 2;
  const list: OpenList = {
    completedCount,
    operationCount: operations.length,
    next: new Int32Array(nodeCount),
    previous: new Int32Array(nodeCount),
    positions: new Float64Array(nodeCount).fill(Number.POSITIVE_INFINITY),
    completedHead: nodeCount - 2,
    pendingHead: nodeCount - 1,
  };
  for (const [index, operation] of operations.entries()) {
    list.positions[index * 2] = operation.calledAt;
    list.positions[index * 2 + 1] = operation.returnedAt ?? Number.POSITIVE_INFINITY;
  }
  const completedNodes = Array.from({ length: completedCount * 2 }, (_, node) => node);
  completedNodes.sort((a, b) => positionOf(list, a) - positionOf(list, b));
  link(list, list.completedHead, completedNodes);
  const pendingNodes = operations.slice(completedCount).map((_, index) => (completedCount + index) * 2);
  link(list, list.pendingHead, pendingNodes);
  return list;
}

function link(list: OpenList, head: number, nodes: readonly number[]): void {
  let last = head;
  for (const node of nodes) {
    list.next[last] = node;
    list.previous[node] = last;
    last = node;
  }
  list.next[last] = head;
  list.previous[head] = last;
}

/** Removes a placed operation from the list. */
export function take(list: OpenList, operation: number): void {
  unlink(list, operation * 2);
  if (operation < list.completedCount) unlink(list, operation * 2 + 1);
}

/** Undoes `take`. Operations must be restored in the reverse order of their removal. */
export function putBack(list: OpenList, operation: number): void {
  if (operation < list.completedCount) relink(list, operation * 2 + 1);
  relink(list, operation * 2);
}

function unlink(list: OpenList, node: number): void {
  const next = nextOf(list, node);
  const previous = defined(list.previous[node], 'previous node');
  list.next[previous] = next;
  list.previous[next] = previous;
}

function relink(list: OpenList, node: number): void {
  list.next[defined(list.previous[node], 'previous node')] = node;
  list.previous[nextOf(list, node)] = node;
}

/**
 * Returns the completed operation with the earliest return event. An operation can be placed next only if its call
 * precedes that event.
 */
export function firstToReturn(list: OpenList): number {
  let node = nextOf(list, list.completedHead);
  while ((node & 1) === 0 && node !== list.completedHead) node = nextOf(list, node);
  return node === list.completedHead ? NONE : node >>> 1;
}

/**
 * Returns the next candidate after `tried`, or the first candidate if `tried` is `NONE`. `deadline` is the index of an
 * operation. Any operation whose call precedes the return of `deadline` is a candidate. Completed operations come
 * first, because they must all be placed. A pending operation is needed only when no completed operation is legal.
 */
export function nextCandidate(list: OpenList, tried: number, deadline: number): number {
  if (tried < list.completedCount) {
    const node = nextOf(list, tried === NONE ? list.completedHead : tried * 2);
    if ((node & 1) === 0) return node >>> 1;
  }
  const node = nextOf(list, tried < list.completedCount ? list.pendingHead : tried * 2);
  return positionOf(list, node) < positionOf(list, deadline * 2 + 1) ? node >>> 1 : NONE;
}

/** Returns the next node. The list is circular, so the head follows the last node. */
export function nextOf(list: OpenList, node: number): number {
  return defined(list.next[node], 'next node');
}

export function positionOf(list: OpenList, node: number): number {
  return defined(list.positions[node], 'position of the node');
}

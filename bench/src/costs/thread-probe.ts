// SPDX-License-Identifier: Apache-2.0
// `ThreadCounters` preloads this module into every thread of a node. On SIGUSR2, each thread writes what it has counted
// since the previous signal to a file, and starts counting again. A command does so when it exits.
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { Session } from 'node:inspector';
import type { HeapProfiler } from 'node:inspector';
import { join } from 'node:path';
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { BroadcastChannel, isMainThread, MessagePort, threadId, threadName } from 'node:worker_threads';

export interface ThreadReport {
  /** The number of signals that the thread has handled. */
  readonly sequence: number;
  readonly thread: string;
  /** The messages that the thread has sent to other threads. */
  readonly messages: number;
  readonly fullCollections: number;
  /** The heap bytes that each function has allocated, including garbage. */
  readonly allocations: Readonly<Record<string, number>>;
}

const sampling = {
  samplingInterval: 32_768,
  includeObjectsCollectedByMajorGC: true,
  includeObjectsCollectedByMinorGC: true,
};
const directory = join(import.meta.dirname, String(process.pid));
const file = join(directory, String(threadId));
const session = process.env['BENCH_SAMPLES_HEAP'] === 'true' ? new Session() : undefined;
const counts = { sequence: 0, messages: 0, fullCollections: 0 };

/** A built-in function, such as `subarray`, is listed with its caller. */
function addUp(node: HeapProfiler.SamplingHeapProfileNode, caller: string, sums: Map<string, number>): void {
  const { functionName, url } = node.callFrame;
  const isNamed = url !== '' && functionName !== '';
  const name = isNamed ? functionName : `${functionName || 'closure'} in ${caller}`;
  if (node.selfSize > 0) sums.set(name, (sums.get(name) ?? 0) + node.selfSize);
  for (const child of node.children) addUp(child, isNamed ? functionName : caller, sums);
}

/** A session with the current thread responds synchronously, so this also works while the process exits. */
function report(): void {
  const sums = new Map<string, number>();
  session?.post('HeapProfiler.stopSampling', (_, { profile }) => addUp(profile.head, 'the event loop', sums));
  counts.sequence++;
  write(Object.fromEntries(sums));
  counts.messages = 0;
  counts.fullCollections = 0;
  session?.post('HeapProfiler.startSampling', sampling);
}

/** Writes atomically, so that readers never see a partial file. */
function write(allocations: ThreadReport['allocations']): void {
  const content: ThreadReport = { ...counts, thread: isMainThread ? 'main' : String(threadName), allocations };
  const unfinished = `${directory}.${threadId}`;
  writeFileSync(unfinished, JSON.stringify(content));
  renameSync(unfinished, file);
}

const post = Reflect.get(MessagePort.prototype, 'postMessage');
MessagePort.prototype.postMessage = function countedPost(this: MessagePort, ...args: readonly unknown[]): unknown {
  counts.messages++;
  return Reflect.apply(post, this, args);
};

new PerformanceObserver((list) => {
  for (const entry of list.getEntries()) {
    const { kind } = Reflect.get(entry, 'detail') as { readonly kind: number };
    if (kind === constants.NODE_PERFORMANCE_GC_MAJOR) counts.fullCollections++;
  }
}).observe({ type: 'gc' });

session?.connect();
// A node starts some threads only when they are first needed, which can be during a measurement.
session?.post('HeapProfiler.startSampling', sampling);
const channel = new BroadcastChannel('report the counts');
channel.addEventListener('message', report);
channel.unref();
mkdirSync(directory, { recursive: true });
write({});
if (isMainThread) {
  process.on('SIGUSR2', () => {
    channel.postMessage(undefined);
    report();
  });
}
if (process.env['BENCH_IS_COMMAND'] === 'true') process.on('exit', report);

// SPDX-License-Identifier: Apache-2.0
// Encodes and decodes node heartbeats, which report chunks, free disk space, problems and the feature level.
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { knownProblem } from '@shortlink/common/admin/health-states.ts';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { shorten } from '@shortlink/common/text/truncate.ts';
import type { NodeHeartbeat, Shortage } from '../../ports/peers.ts';
import { WireError } from './wire-reader.ts';
import type { WireReader } from './wire-reader.ts';
import type { WireWriter } from './wire-writer.ts';

/** Each value's index is its enum number in peer.proto. */
const shortages: readonly (Shortage | undefined)[] = [undefined, 'streams', 'rows'];
/** The maximum size of a problem description. Longer ones are truncated. */
const problemMaxBytes = 512;
/** A node sends at most one problem for each health state. */
const problemsMax = 100;
/**
 * The maximum number of unresponsive nodes that a message may list. It equals the maximum number of nodes in the
 * placement ring.
 */
const silenceMaxNodes = 4096;

export function writeNodeHeartbeat(writer: WireWriter, field: number, heartbeat: NodeHeartbeat): void {
  const { chunksHeld, chunkBytes, diskFreeBytes, supportedLevel } = heartbeat;
  const chunkProblem = problemBytes(heartbeat.chunkProblem);
  const objectStoreProblem = problemBytes(heartbeat.objectStoreProblem);
  const start = writer.begin(field, 50 + chunkProblem.length + objectStoreProblem.length);
  writer.uint(1, chunksHeld);
  writer.uint(2, chunkBytes);
  // Written even if it is 0, to distinguish a full disk from an unknown value.
  if (diskFreeBytes !== undefined) writer.presentUint(3, diskFreeBytes);
  if (chunkProblem.length > 0) writer.bytes(4, chunkProblem);
  if (objectStoreProblem.length > 0) writer.bytes(5, objectStoreProblem);
  writer.uint(6, supportedLevel);
  writer.uint(7, shortages.indexOf(heartbeat.shortage));
  writer.uint(8, heartbeat.eventsKeepMs ?? 0);
  writer.uint(9, Number(heartbeat.problems !== undefined));
  for (const { reason, message } of heartbeat.problems ?? []) {
    const problemStart = writer.begin(10, reason.length + message.length);
    writer.bytes(1, utf8(reason));
    writer.bytes(2, problemBytes(message));
    writer.end(problemStart);
  }
  writer.end(start);
}

export function readNodeHeartbeat(reader: WireReader): NodeHeartbeat {
  let [chunksHeld, chunkBytes] = [0, 0];
  let diskFreeBytes: number | undefined;
  let [chunkProblem, objectStoreProblem]: (string | undefined)[] = [];
  let supportedLevel = 0;
  let shortage: Shortage | undefined;
  let eventsKeepMs: number | undefined;
  let reportsProblems = false;
  const problems: HealthProblem[] = [];
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) chunksHeld = reader.uint32();
    else if (field === 2) chunkBytes = reader.uint();
    else if (field === 3) diskFreeBytes = reader.uint();
    else if (field === 4) chunkProblem = problemText(reader.bytes());
    else if (field === 5) objectStoreProblem = problemText(reader.bytes());
    else if (field === 6) supportedLevel = reader.uint32();
    else if (field === 7) shortage = shortages[reader.uint()];
    else if (field === 8) eventsKeepMs = reader.uint();
    else if (field === 9) reportsProblems = reader.uint() !== 0;
    else if (field === 10 && problems.length < problemsMax) problems.push(reader.nested(readProblem));
    else reader.skip();
  }
  const storage = { chunksHeld, chunkBytes, diskFreeBytes, chunkProblem, objectStoreProblem };
  return { ...storage, supportedLevel, shortage, eventsKeepMs, problems: reportsProblems ? problems : undefined };
}

function readProblem(reader: WireReader): HealthProblem {
  const problem = { reason: '', message: '' };
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) problem.reason = problemText(reader.bytes()) ?? '';
    else if (field === 2) problem.message = problemText(reader.bytes()) ?? '';
    else reader.skip();
  }
  return knownProblem(problem);
}

export function writeSilentNodes(writer: WireWriter, field: number, nodes: readonly NodeId[]): void {
  const start = writer.begin(field, nodes.length * 18);
  for (const node of nodes) writer.bytes(1, utf8(node));
  writer.end(start);
}

export function readSilentNodes(reader: WireReader): readonly NodeId[] {
  const nodes: NodeId[] = [];
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    if (field === 1) nodes.push(textOf(reader.bytes(), 'node ID'));
    else reader.skip();
    if (nodes.length > silenceMaxNodes)
      throw new WireError(`the message lists more than ${silenceMaxNodes} silent nodes`);
  }
  return nodes;
}

function problemBytes(problem = ''): Uint8Array {
  return utf8(shorten(problem, problemMaxBytes));
}

function problemText(bytes: Uint8Array): string | undefined {
  if (bytes.length > problemMaxBytes) throw new WireError(`problem description is too long: ${bytes.length} bytes`);
  return bytes.length === 0 ? undefined : textOf(bytes, 'problem description');
}

function textOf(bytes: Uint8Array, what: string): string {
  try {
    return fromUtf8(bytes);
  } catch (cause) {
    throw new WireError(`${what} is not valid UTF-8`, { cause });
  }
}

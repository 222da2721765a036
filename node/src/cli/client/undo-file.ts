// SPDX-License-Identifier: Apache-2.0
// The undo file of `link replace` has one JSON value per line. All edits are written before the first is sent, so that a
// run can be undone even if it was killed. The code of each edit that a node rejects is appended.
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import type { DestinationEdit } from '@shortlink/client/replace-destinations.ts';
import { CliError, systemFailure } from '@shortlink/common/cli/exit-codes.ts';
import { isRecord } from '@shortlink/common/cli/json.ts';

/** @throws CliError */
export function createUndoFile(path: string, edits: readonly DestinationEdit[]): void {
  const lines = edits.map((edit) => `${JSON.stringify(edit)}\n`);
  try {
    writeFileSync(path, lines.join(''), { flag: 'wx', mode: 0o600, flush: true });
  } catch (cause) {
    const reason = systemFailure(cause);
    if (reason === undefined) throw cause;
    throw new CliError('failed', `${reason}; nothing was changed: choose a new file with --undo-file`, { cause });
  }
}

export function recordRejection(path: string, code: string): void {
  appendFileSync(path, `${JSON.stringify({ rejected: code })}\n`);
}

/** Returns the edits that may have been applied. @throws CliError */
export function readUndoFile(path: string): readonly DestinationEdit[] {
  const edits = new Map<unknown, DestinationEdit>();
  for (const [i, line] of readFileSync(path, 'utf8').trim().split('\n').entries()) {
    const value = valueOf(line);
    if (isEdit(value)) edits.set(value.code, value);
    else if (isRecord(value) && 'rejected' in value) edits.delete(value['rejected']);
    else throw new CliError('usage', `${path} is not an undo file of link replace: line ${i + 1} is invalid`);
  }
  return [...edits.values()];
}

function valueOf(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

function isEdit(value: unknown): value is DestinationEdit {
  return (
    isRecord(value) && typeof value['code'] === 'string' && [value['before'], value['after']].every(isDestinations)
  );
}

/** The node validates the values. */
function isDestinations(value: unknown): boolean {
  if (!isRecord(value)) return false;
  const { rules = [], ...urls } = value;
  return Array.isArray(rules) && rules.every(isRecord) && Object.values(urls).every((url) => typeof url === 'string');
}

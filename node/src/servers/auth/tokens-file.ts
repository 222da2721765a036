// SPDX-License-Identifier: Apache-2.0
// Parses the files that hold static tokens. Errors never quote their contents.
import { hash } from 'node:crypto';
import { limits } from '@shortlink/common/limits.ts';
import type { TokenEntry } from './credentials.ts';
import { ownerProblem, parseGrants, tokenGrantWarning } from './grants.ts';

const maxTokens = 1000;
const idBytes = 16;
const expectedForm = '"api|admin sha256hex name" or "limited sha256hex name | watch code=hello, read stream=news.*"';

/**
 * Each line is `scope sha256hex name`, followed by `| grants` for the `limited` scope. `#` starts a comment.
 * @throws Error that names the line
 */
export function parseTokens(text: string, onWarning?: (message: string) => void): readonly TokenEntry[] {
  const entries: TokenEntry[] = [];
  for (const [i, line] of text.split(/\r?\n/).entries()) {
    const content = line.replace(/#.*$/, '').trim();
    if (content === '') continue;
    const where = `tokens file: line ${i + 1}`;
    const entry = parseLine(content, (warning) => onWarning?.(`${where}: ${warning}`));
    if (entry === undefined) throw new Error(`${where} must have the form ${expectedForm}`);
    const problem = ownerProblem(entry.grants ?? []);
    if (problem !== undefined) throw new Error(`${where}: ${problem}`);
    entries.push(entry);
  }
  if (entries.length > maxTokens) throw new Error(`tokens file: more than ${maxTokens} tokens; use API keys instead`);
  return entries;
}

function parseLine(line: string, onWarning: (message: string) => void): TokenEntry | undefined {
  // `live` is an alias of `limited`.
  const [, scope, hex = '', rest = ''] = /^(api|admin|limited|live)\s+([0-9a-fA-F]{64})\s+(\S.*)$/.exec(line) ?? [];
  const digest = Buffer.from(hex, 'hex');
  if (scope === 'api' || scope === 'admin') return { scope, hash: digest, ...identityOf(rest) };
  const [, name, text = ''] = /^([^|]*[^|\s])\s*\|(.*)$/.exec(rest) ?? [];
  const grants = parseGrants(text);
  if (name === undefined || grants === undefined) return undefined;
  for (const warning of text.split(',').map(tokenGrantWarning)) if (warning !== undefined) onWarning(warning);
  return { scope: 'limited', hash: digest, ...identityOf(name), grants };
}

export function identityOf(name: string): Pick<TokenEntry, 'name' | 'id'> {
  const id = hash('sha256', name, 'buffer').toString('base64url', 0, idBytes);
  const { read } = new TextEncoder().encodeInto(name, new Uint8Array(limits.tokenNameMaxBytes));
  return { name: name.slice(0, read), id: `line:${id}` };
}

/** Parses a file that holds one admin token in plain text, such as a mounted Secret. @throws Error */
export function parseAdminToken(text: string): TokenEntry {
  const token = text.trim();
  if (!/^[\x21-\x7e]{1,512}$/.test(token))
    throw new Error('the admin token file must contain one token of 1 to 512 visible ASCII characters');
  return { scope: 'admin', hash: hash('sha256', token, 'buffer'), name: 'admin token', id: 'admin-token' };
}

// SPDX-License-Identifier: Apache-2.0
import { Blocklist } from '../blocklist.ts';
import type { HostTable } from '../host-table.ts';
import { BlocklistParser } from '../parse-blocklist.ts';

export function tableOf(text: string): HostTable {
  const parser = new BlocklistParser(Infinity);
  parser.push(text);
  return parser.finish().table;
}

export function blocklistWith(text: string, exemptions: readonly string[] = []): Blocklist {
  return Object.assign(new Blocklist(exemptions), { table: tableOf(text) });
}

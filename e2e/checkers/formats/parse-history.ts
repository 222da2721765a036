// SPDX-License-Identifier: Apache-2.0
import { isEdn, parseEdnHistory } from './edn-kv.ts';
import { isHistoryJsonl, parseHistoryJsonl } from './history-jsonl.ts';
import { isJepsenLog, parseJepsenLog } from './jepsen-log.ts';
import type { Malformed, ParsedHistory } from './parsed-history.ts';

/** Detects the format of a history from its content, and parses the history. */
export function parseHistory(text: string): ParsedHistory | Malformed {
  if (isHistoryJsonl(text)) return parseHistoryJsonl(text);
  if (isEdn(text)) return parseEdnHistory(text);
  if (isJepsenLog(text)) return parseJepsenLog(text);
  return { kind: 'malformed', message: 'not a history in a known format' };
}

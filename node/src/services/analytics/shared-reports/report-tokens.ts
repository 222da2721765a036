// SPDX-License-Identifier: Apache-2.0
// Derives the token of a report from the cluster's report key, the report's ID and the identity of its creator. A report
// stores only the token's hash. Any other identity derives a token that does not match it, so no change to the report,
// such as a takeover, can reveal the token to someone else.
import { fromHex, toHex, utf8 } from '@shortlink/common/bytes.ts';
import { isText } from '@shortlink/common/shape.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { jsonRecords } from '../../records/json-records.ts';
import { newRecordStore } from '../../records/records.ts';
import type { RecordStore } from '../../records/records.ts';
import { linearizable } from '../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { hashOf } from '../../shared/secrets.ts';
import type { StoredReport } from './storage/report-records.ts';

export interface TokenDependencies extends ServiceDependencies {
  readonly hmacSha256: (key: Uint8Array, message: Uint8Array) => Uint8Array;
}

const keyId = 'key';
const keyBytes = 32;

/** Methods throw ServiceError. */
export class ReportTokens {
  readonly #dependencies: TokenDependencies;
  readonly #keys: RecordStore<string>;

  constructor(dependencies: TokenDependencies) {
    this.#dependencies = dependencies;
    this.#keys = newRecordStore(dependencies, jsonRecords('reportKey', isText));
  }

  /** The cluster's first report creates the key. */
  async create(reportId: string, identity: string, { deadlineMs }: CallOptions): Promise<string> {
    const { value: key } = await this.#keys.update(
      keyId,
      (stored) => stored?.value ?? toHex(this.#dependencies.random.bytes(keyBytes)),
      { deadlineMs },
    );
    return this.#derive(key, reportId, identity);
  }

  /** Returns the tokens of those reports that this identity created, by report ID. */
  async recover(
    reports: readonly StoredReport[],
    identity: string,
    options: CallOptions,
  ): Promise<ReadonlyMap<string, string>> {
    const tokens = new Map<string, string>();
    const key = await this.#keys.get(keyId, linearizable(options));
    if (key === undefined) return tokens;
    for (const { id, value } of reports) {
      const token = this.#derive(key.value, id, identity);
      if (hashOf(this.#dependencies, token) === value.hash) tokens.set(id, token);
    }
    return tokens;
  }

  #derive(key: string, reportId: string, identity: string): string {
    const secret = this.#dependencies.hmacSha256(fromHex(key), utf8(`${reportId} ${identity}`));
    return `slr_${reportId}_${toHex(secret)}`;
  }
}

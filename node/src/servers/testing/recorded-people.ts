// SPDX-License-Identifier: Apache-2.0
// Records of Ann in the forms that lower feature levels stored. They have no index entries, which the first lookup adds.
import { utf8 } from '@shortlink/common/bytes.ts';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import type { RecordKind } from '../../core/statemachine/rows/record-row.ts';
import { changeRecords } from '../../services/records/record-batches.ts';
import { fakeDependencies } from '../../services/testing/fake-shards.ts';
import type { FakeShards } from '../../services/testing/fake-shards.ts';

interface RecordedRow {
  readonly kind: RecordKind;
  readonly id: string;
  readonly expiresAtMs?: number;
  readonly json: string;
}

const recordedAtMs = 1_799_157_480_000;

/** Stores rows in a cluster that has had no request yet, and sets its clock to the time of their recording. */
export async function storeRecorded(shards: FakeShards, rows: readonly RecordedRow[]): Promise<void> {
  shards.nowMs = recordedAtMs;
  // The fake random source would repeat the idempotency keys of the services.
  const dependencies = { ...fakeDependencies(shards), random: new SystemRandom() };
  for (const { kind, json, ...row } of rows)
    await changeRecords(dependencies, kind, [{ ...row, value: utf8(json) }], { deadlineMs: Infinity });
}

/** Level 7: an editor's key for her address, which names no holder. */
export const keyWithoutHolder = {
  token: 'slk_da905656ac9ee160_410e71c1e5c093d1ef7fb8d40ba5110d5b64e1e9be60daa807a6e2670b7afda1',
  rows: [
    {
      kind: 'apiKey',
      id: 'da905656ac9ee160',
      json: '{"name":"Ann","role":"editor","creatorId":"ann@example.com","id":"da905656ac9ee160","hashes":["d82a16b35f39cfbdd1a587452ef87006bfd8ae7229f6d31501c10f26f12af73e"],"createdAtMs":1799157479707,"createdBy":"root"}',
    },
  ],
} as const;

/** Level 8: she was demoted from editor to viewer. The key that was always a viewer's has empty `grants`. */
export const demotedHolder = {
  mainToken: 'slk_10f5a5134dc043ef_14ab00c21f78d8ca2c3353533502463801cfb2a392e585cf264ede95d2c3118d',
  lesserToken: 'slk_5230a6dfd8e96ac6_322922843064e096569e91e31c5175ee248ab661955fb01511e40c8c3390c341',
  lesserId: '5230a6dfd8e96ac6',
  rows: [
    {
      kind: 'user',
      id: 'd7d924ad178edbb57c65782e',
      json: '{"issuer":"","subject":"","groups":[],"id":"d7d924ad178edbb57c65782e","name":"Ann","email":"ann@example.com","disabled":false,"createdAtMs":1799157479711,"lastSignInAtMs":0,"invited":{"role":"viewer","sessionEpoch":"a804c5786f6b030f","invitedBy":[]},"creatorId":"ann@example.com"}',
    },
    {
      kind: 'apiKey',
      id: '10f5a5134dc043ef',
      json: '{"name":"Ann","role":"viewer","creatorId":"ann@example.com","id":"10f5a5134dc043ef","hashes":["679ab15eaa4c5fd8a2edc158c624455263b26b5a427126791e5cc8b54e123be0"],"createdAtMs":1799157479711,"createdBy":"root"}',
    },
    {
      kind: 'apiKey',
      id: '5230a6dfd8e96ac6',
      json: '{"name":"Ann","role":"viewer","creatorId":"ann@example.com","id":"5230a6dfd8e96ac6","hashes":["773fdaa3634bdf655dcfbbb11d35cd6b1183ab767ff4c4ceaed93bbcf9186fb2"],"createdAtMs":1799157479711,"createdBy":"root","grants":[]}',
    },
  ],
} as const;

/** Level 8: deleting her has left a revoked key, and no tombstone. */
export const deletedHolder = {
  rows: [
    {
      kind: 'apiKey',
      id: '10f1b15542974139',
      expiresAtMs: 1_801_749_479_722,
      json: '{"name":"Ann","role":"member","creatorId":"ann@example.com","id":"10f1b15542974139","hashes":["16a258fcf2e29d7068ce8df70207ba92e613618ed05b03e438a3d63f6885d5c3"],"createdAtMs":1799157479722,"createdBy":"root","revokedAtMs":1799157479722}',
    },
  ],
} as const;

/** Level 6: she has signed in, and has a SCIM account. Another account, `bob`, is deactivated. */
export const providerUser = {
  id: 'b303c2b2ac9af94dda6d2c54',
  accountId: 'e525b85c3c947385538bdb0b01d0cbea',
  sessionToken: 'sls_fda91a5fd581e21c_06a4fa8143251028447b2b751bb9572d2e7c33d66d168ea595f221ad0cee063f',
  rows: [
    {
      kind: 'user',
      id: 'b303c2b2ac9af94dda6d2c54',
      json: '{"id":"b303c2b2ac9af94dda6d2c54","disabled":false,"createdAtMs":1799157479757,"issuer":"https://id.example.com","subject":"ann","groups":["members"],"name":"ann@example.com","email":"ann@example.com","lastSignInAtMs":1799157479757}',
    },
    {
      kind: 'scimUser',
      id: 'e525b85c3c947385538bdb0b01d0cbea',
      json: '{"attributes":{"userName":"ann@example.com","externalId":"ann"},"createdAtMs":1799157479757,"modifiedAtMs":1799157479757}',
    },
    {
      kind: 'session',
      id: 'fda91a5fd581e21c',
      expiresAtMs: 1_799_200_679_757,
      json: '{"hash":"bbaa03237d8e0b319cf002bc0f6f32f307593190831f023b2e1fc9fa981f93aa","parentId":"user:b303c2b2ac9af94dda6d2c54","parentProof":"f9154f8cf8c02bbe656d2e25a1412e7786d86ab26393805df139150bcc8b41c6"}',
    },
    { kind: 'deactivation', id: '597360f327af728e2595bfa7', json: '{"atMs":1799157479757}' },
  ],
} as const;

/** Level 9: a report of the static admin token, whose own token is random. */
export const reportWithRandomToken = {
  token: 'slr_ca978176b078f722_410e71c1e5c093d1ef7fb8d40ba5110d5b64e1e9be60daa807a6e2670b7afda1',
  rows: [
    {
      kind: 'sharedReport',
      id: 'ca978176b078f722',
      json: '{"tag":"a","hash":"7a82ef939ca44f58c3d4a6326e2d8907e39f3a8993cefd215f9172ebe6267c45","issuerId":"line:SBNJTRN-FjG7owHVrKtuew","createdBy":"root","createdAtMs":1799157479760}',
    },
  ],
} as const;

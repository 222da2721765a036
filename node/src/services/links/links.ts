// SPDX-License-Identifier: Apache-2.0
// Creates, reads, changes, deletes and lists links for the APIs.
import { assert, defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { CommandResult } from '../../core/statemachine/results/command-result.ts';
import type { Link } from '../../core/statemachine/rows/link.ts';
import type { CallOptions } from '../../ports/shards.ts';
import type { MutationOptions, QueryOptions, ServiceDependencies } from '../shared/dependencies.ts';
import { currentMap, shardOfCode } from '../shared/find-shard.ts';
import { clientKey } from '../shared/idempotency-keys.ts';
import { proposeCommand } from '../shared/propose-command.ts';
import { failureOf, gone, notFound } from '../shared/result-errors.ts';
import { deleteCommand, updateCommand } from './change-links.ts';
import type { LinkChanges } from './change-links.ts';
import { knownCode } from './link-fields.ts';
import type { LinkPolicy, NewLink } from './link-fields.ts';
import { listAcrossShards } from './link-pages.ts';
import type { LinkPage, ListQuery } from './link-pages.ts';
import { newCreateMany } from './propose-links.ts';
import type { CreateMany, CreateOutcome, CreateRequest } from './propose-links.ts';

/** The operations on links, for the servers of all protocols. Failures are ServiceErrors. */
export interface LinksService {
  create(link: NewLink, options: MutationOptions): Promise<Link>;
  /** Returns one outcome per link, in the order of the links; those that fail do not affect the others. */
  createBatch(links: readonly NewLink[], options: MutationOptions): Promise<readonly CreateOutcome[]>;
  readonly createMany: CreateMany;
  get(code: string, options: QueryOptions): Promise<Link>;
  update(code: string, changes: LinkChanges, options: MutationOptions): Promise<Link>;
  /** Returns the revision of the deletion. */
  delete(code: string, options: MutationOptions & { readonly ifRevision?: Revision | undefined }): Promise<Revision>;
  list(query: ListQuery, options: QueryOptions): Promise<LinkPage>;
}

export function newLinksService(dependencies: ServiceDependencies, policy: LinkPolicy): LinksService {
  const { shards } = dependencies;
  const createMany = newCreateMany(dependencies, policy);
  return {
    create: async (link, { timeoutMs, idempotencyKey, actor }) => {
      const [outcome] = await outcomesOf(createMany, [{ link, idempotencyKey, actor }], { timeoutMs });
      assert(outcome !== undefined, 'a request has an outcome');
      if (!outcome.ok) throw outcome.error;
      return outcome.link;
    },
    createBatch: async (links, { timeoutMs, idempotencyKey, actor }) => {
      if (links.length === 0 || links.length > limits.batchMaxLinks) {
        const message = `a batch has 1 to ${limits.batchMaxLinks} links, not ${links.length}`;
        throw new ServiceError('invalid', message, { field: 'links' });
      }
      // These two fail the batch, not each of its rows.
      currentMap(shards);
      if (idempotencyKey !== undefined) clientKey(idempotencyKey);
      const requests = links.map((link, row) => ({ link, idempotencyKey, row, actor }));
      return outcomesOf(createMany, requests, { timeoutMs });
    },
    createMany,
    get: async (code, options) => {
      const shard = shardOfCode(currentMap(shards), knownCode(code));
      const [result] = await shards.read(shard, [{ type: 'link', code }], options);
      if (result?.kind === 'link') return result.link;
      throw result?.kind === 'gone' ? gone(result.reason) : notFound();
    },
    update: async (code, changes, options) => {
      const command = updateCommand({ ...dependencies, policy }, code, changes, options);
      const result = await proposeCommand(shards, command, options);
      return result.kind === 'link' ? result.link : fail(result);
    },
    delete: async (code, options) => {
      const result = await proposeCommand(shards, deleteCommand(dependencies, code, options), options);
      return result.kind === 'deleted' ? result.revision : fail(result);
    },
    list: (query, options) => listAcrossShards(dependencies, query, options),
  };
}

async function outcomesOf(
  createMany: CreateMany,
  requests: readonly CreateRequest[],
  options: CallOptions,
): Promise<readonly CreateOutcome[]> {
  const outcomes: (CreateOutcome | undefined)[] = requests.map(() => undefined);
  await createMany(requests, options, (index, outcome) => {
    outcomes[index] = outcome;
  });
  return outcomes.map((outcome) => defined(outcome, 'outcome of a request'));
}

function fail(result: CommandResult): never {
  throw failureOf(result);
}

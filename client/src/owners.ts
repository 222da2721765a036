// SPDX-License-Identifier: Apache-2.0
// Asks a node which people, teams and API keys some text names.
import type { BanScope, Methods, OwnerMatch } from './api.gen.ts';
import { ifPermitted } from './errors.ts';

/**
 * Which names are replaced by creator IDs. People can choose their display names, so `all` is safe only if the result
 * is shown before it is used.
 */
export type NameMatching = 'none' | 'verified' | 'all';

const namesPerRequest = 200;
const nameMaxLength = 1024;
/** Proxies limit the length of a URL. */
const queryMaxLength = 4000;

export class OwnerResolver {
  readonly #api: Methods;

  constructor(api: Methods) {
    this.#api = api;
  }

  /** Returns one result for each name, in order. */
  async resolve(names: readonly string[], matching: NameMatching, skipUnknown = false): Promise<readonly OwnerMatch[]> {
    const owners: OwnerMatch[] = [];
    for (const batch of batchesOf(names)) {
      const sent = batch.filter((name) => name.length <= nameMaxLength);
      // A signed token cannot resolve names.
      const page = await ifPermitted(this.#api.resolveOwners({ name: sent, matching, skipUnknown }));
      for (const name of batch)
        owners.push(
          page?.owners.find((one) => one.name === name) ?? { name, creatorId: name, known: false, candidates: [] },
        );
    }
    return owners;
  }
}

/** Returns the creator IDs of the owner whom a name selects in a transfer, starting with the current one. */
export async function creatorIdsOf(
  api: Methods,
  name: string,
  errorOf = (message: string): Error => new Error(message),
): Promise<readonly string[]> {
  const [match] = await new OwnerResolver(api).resolve([name], 'none');
  if (match?.creatorIds !== undefined) return match.creatorIds;
  const rejection = match?.rejection ?? match?.problem;
  if (rejection !== undefined) throw errorOf(rejection);
  return [match?.creatorId ?? name];
}

/**
 * Returns the text with which a series of transfers names its recipient. A conditional transfer takes any former owner of
 * its link literally, which the typed name may be, and an owner ID that is an address may have passed to a colleague.
 */
export function recipientName(typed: string, creatorId: string): string {
  return creatorId.includes('@') ? typed : creatorId;
}

/** Returns the creator IDs that a ban of this name covers, as the node expands it. */
export async function findBanScope(api: Methods, name: string): Promise<BanScope & { readonly value: string }> {
  const { banScope } = await api.resolveOwners({ name: [name], skipUnknown: true, banScope: true });
  if (banScope === undefined) throw new Error('the response lacks the scope of the ban');
  return { value: name, ...banScope };
}

function* batchesOf(names: readonly string[]): Generator<readonly string[]> {
  let batch: string[] = [];
  let length = 0;
  for (const name of names) {
    batch.push(name);
    length += new URLSearchParams({ name }).toString().length;
    if (batch.length < namesPerRequest && length < queryMaxLength) continue;
    yield batch;
    batch = [];
    length = 0;
  }
  if (batch.length > 0) yield batch;
}

// SPDX-License-Identifier: Apache-2.0
// Transactions: atomic changes to a link, a key and streams that share one routing key. Each part is validated in the
// same way as by the link, key and stream services, and all parts are proposed as one command.
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { encodeCommand } from '../../../core/statemachine/command-codec.ts';
import { sharesShardWithFirst } from '../../../core/statemachine/commands/atomic-change.ts';
import type { AtomicChange, ChangePart } from '../../../core/statemachine/commands/atomic-change.ts';
import type { SingleResult } from '../../../core/statemachine/results/command-result.ts';
import { aliasWarnings, stopsAliases } from '../../links/aliases/affected-aliases.ts';
import type { AliasDependencies } from '../../links/aliases/affected-aliases.ts';
import { recordWritten } from '../../links/external-ids/id-claims.ts';
import { domainOfNewLink, requireDomain } from '../../links/fields/link-domains.ts';
import type { LinkPolicy, NewLink, OwnerRestriction } from '../../links/fields/link-fields.ts';
import { withPasswordHash } from '../../links/fields/passwords.ts';
import { deleteKeepingBlock } from '../../links/write/block-link.ts';
import { deleteCommand, updateCommand } from '../../links/write/change-links.ts';
import type { LinkChanges } from '../../links/write/change-links.ts';
import { withWarnings } from '../../links/write/link-warnings.ts';
import { checkNewLink, createLinkCommand } from '../../links/write/new-links.ts';
import type { CreateContext } from '../../links/write/new-links.ts';
import { spellingWarnings, withSpellingWarning } from '../../links/write/other-spellings.ts';
import { checkTransaction } from '../../links/write/write-rules.ts';
import type { MutationOptions } from '../../shared/dependencies.ts';
import { noDedup, requestDedup, requestKey } from '../../shared/idempotency-keys.ts';
import type { Keyed } from '../../shared/idempotency-keys.ts';
import { proposeCommand } from '../../shared/propose-command.ts';
import { failureOf } from '../../shared/result-errors.ts';
import { checkOperation, dedupOf } from '../kv/kv-operations.ts';
import { rejectionOf } from '../streams/stream-errors.ts';
import { appendCommand, canonicalOf, changeCommand } from '../streams/streams.ts';
import type { Append, StreamChange } from '../streams/streams.ts';

/** One part of a transaction. `ifRevision` has the same meaning as in the link and key services. */
export type Change =
  | { readonly type: 'createLink'; readonly link: NewLink }
  | { readonly type: 'updateLink'; readonly code: string; readonly changes: LinkChanges }
  | { readonly type: 'deleteLink'; readonly code: string; readonly ifRevision?: Revision | undefined }
  | {
      readonly type: 'writeKey';
      readonly key: Uint8Array;
      /** Undefined deletes the key. */
      readonly value: Uint8Array | undefined;
      readonly ifRevision?: Revision | undefined;
    }
  | { readonly type: 'appendStream'; readonly stream: string; readonly append: Append }
  | {
      readonly type: 'changeStream';
      readonly stream: string;
      /**
       * A transaction cannot erase a single message, because the batch that contains the message would have to be
       * looked up first.
       */
      readonly change: Exclude<StreamChange, { readonly action: 'erase' }>;
    };

/** The result of one part. */
export type ChangeResult = Extract<SingleResult, { readonly kind: 'link' | 'deleted' | 'kv' | 'stream' }>;

export interface Changed {
  /** The revision of every row that the transaction changed. */
  readonly revision: Revision;
  /** In the order of the parts. */
  readonly results: readonly ChangeResult[];
  /** Names the aliases of a link that the transaction stopped. */
  readonly warnings?: readonly string[];
}

export interface ChangeService {
  /** Applies all parts atomically, in order. @throws ServiceError that identifies the rejected part */
  change(parts: readonly Change[], options: MutationOptions & OwnerRestriction): Promise<Changed>;
}

export function newChangeService(dependencies: AliasDependencies, policy: LinkPolicy): ChangeService {
  const context = { ...dependencies, policy };
  return {
    change: async (parts, options) => {
      const command = commandOf(context, await withPasswordHashes(context, parts, options), options);
      const linkParts = command.parts.filter((part) => 'code' in part);
      for (const part of linkParts) {
        const domain = part.type === 'createLink' ? domainOfNewLink(part) : undefined;
        if (domain !== undefined) await requireDomain(dependencies.shards, domain, options);
      }
      if (linkParts.length > 0) await checkTransaction(context, linkParts, options);
      const newCodes = linkParts.filter(({ type }) => type === 'createLink').map(({ code }) => code);
      const spellings = await spellingWarnings(context, newCodes, options);
      const apply = async (): Promise<Changed> => applyChange(context, command, options);
      const deletion = linkParts.find((part) => part.type === 'deleteLink');
      const result = await (deletion ? deleteKeepingBlock(context, deletion.code, options, apply) : apply());
      const written = result.results.flatMap((one) => (one.kind === 'link' ? one.link : []));
      await recordWritten(context, written.slice(-1), options);
      const results = result.results.map((one, i) =>
        one.kind === 'link'
          ? {
              ...one,
              link: withSpellingWarning(withWarnings(policy, one.link, parts[i]?.type === 'createLink'), spellings),
            }
          : one,
      );
      const stopping = linkParts.find(
        (part) =>
          part.type === 'deleteLink' || (part.type === 'updateLink' && stopsAliases({ ...part, ...part.attributes })),
      );
      const warnings = stopping?.code === undefined ? [] : await aliasWarnings(context, [stopping.code], options);
      return { revision: result.revision, results, ...(warnings.length > 0 && { warnings }) };
    },
  };
}

async function applyChange(
  { shards }: CreateContext,
  command: AtomicChange,
  options: MutationOptions,
): Promise<Changed> {
  const result = await proposeCommand(shards, command, options);
  if (result.kind === 'atomicChangeRefused') throw errorOfPart(result.part, failureOfPart(result.reason));
  if (result.kind !== 'atomicChange') throw failureOf(result);
  return { revision: result.revision, results: result.results as readonly ChangeResult[] };
}

async function withPasswordHashes(context: CreateContext, parts: readonly Change[], keyed: Keyed): Promise<Change[]> {
  const hashed = async (part: Change, scope: string): Promise<Change> => {
    if (part.type === 'createLink') return { ...part, link: await withPasswordHash(context, part.link, keyed, scope) };
    if (part.type !== 'updateLink') return part;
    return { ...part, changes: await withPasswordHash(context, part.changes, keyed, scope) };
  };
  return Promise.all(
    parts.map(async (part, index) =>
      hashed(part, `part ${index}`).catch((error: unknown) => {
        throw error instanceof ServiceError ? errorOfPart(index, error) : error;
      }),
    ),
  );
}

function commandOf(
  context: CreateContext,
  requested: readonly Change[],
  keyed: Keyed & OwnerRestriction,
): AtomicChange {
  const max = limits.changeMaxParts;
  if (requested.length === 0 || requested.length > max)
    throw new ServiceError('invalid', `a transaction must have 1 to ${max} parts, got ${requested.length}`, {
      field: 'parts',
    });
  const canonical = new ByteWriter().text('change');
  const parts: ChangePart[] = [];
  for (const [index, one] of requested.entries()) {
    try {
      const part = partOf(context, one, keyed);
      canonical.raw(part.dedup.fingerprint);
      parts.push({ ...part, dedup: noDedup });
      if (!sharesShardWithFirst(part, { parts }))
        throw new ServiceError(
          'invalid',
          'must have the same routing key as part 0: a transaction can combine link NAME, key NAME and streams ' +
            'with {NAME} in their names',
        );
    } catch (error) {
      throw error instanceof ServiceError ? errorOfPart(index, error) : error;
    }
  }
  const dedup = requestDedup(context, keyed, canonical.finish());
  const command = { type: 'atomicChange', dedup, parts } as const;
  if (encodeCommand(command).length > limits.proposalMaxBytes / 2)
    throw new ServiceError('tooLarge', `a transaction must be at most ${limits.proposalMaxBytes / 2} bytes`);
  return command;
}

/**
 * Returns the command that would perform this part outside a transaction. The command's fingerprint identifies the
 * requested change.
 */
function partOf(context: CreateContext, requested: Change, { ifCreator, actor }: Keyed & OwnerRestriction): ChangePart {
  switch (requested.type) {
    case 'createLink':
      if (requested.link.code === undefined)
        throw new ServiceError('invalid', 'a link created in a transaction must specify a code', {
          field: 'code',
        });
      if (requested.link.reuse === true)
        throw new ServiceError('invalid', 'a transaction does not support reuse', { field: 'reuse' });
      return createLinkCommand(
        context,
        checkNewLink(context, requested.link, actor),
        requestKey(undefined, context.random),
        0,
      );
    case 'updateLink':
      return updateCommand(context, requested.code, requested.changes, { ifCreator });
    case 'deleteLink':
      return deleteCommand(context, requested.code, { ifRevision: requested.ifRevision, ifCreator });
    case 'writeKey': {
      const { key, value, ifRevision } = requested;
      const operation = { key, value, ifRevision };
      checkOperation(operation, '');
      const type = value === undefined ? 'kvDelete' : 'kvPut';
      const dedup = dedupOf(context, type, [operation], undefined);
      return value === undefined
        ? { type: 'kvDelete', dedup, key, ifRevision }
        : { type: 'kvPut', dedup, key, value, ifRevision };
    }
    case 'appendStream': {
      const command = appendCommand(context, requested.stream, requested.append);
      return fingerprinted(context, command, canonicalOf(context, command, requested.append.messages));
    }
    case 'changeStream':
      return fingerprinted(context, changeCommand(context, requested.stream, requested.change));
  }
}

function fingerprinted<Part extends ChangePart>(context: CreateContext, part: Part, canonical = part): Part {
  return { ...part, dedup: requestDedup(context, undefined, encodeCommand(canonical)) };
}

function failureOfPart(reason: SingleResult): ServiceError {
  if (reason.kind !== 'stream') return failureOf(reason);
  const repeated = 'the producer has already sent this batch, either alone or in this transaction';
  return rejectionOf(reason) ?? new ServiceError('conflict', repeated, { field: 'producer' });
}

function errorOfPart(index: number, { kind, message, field }: ServiceError): ServiceError {
  const path = `parts[${index}]`;
  return new ServiceError(kind, `part ${index}: ${message}; no changes were applied`, {
    field: field === undefined ? path : `${path}.${field}`,
  });
}

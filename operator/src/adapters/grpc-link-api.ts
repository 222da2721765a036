// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { timestampFromMs, timestampMs } from '@bufbuild/protobuf/wkt';
import { Metadata, status } from '@grpc/grpc-js';
import { defined } from '@shortlink/common/assert.ts';
import type { ErrorKind } from '@shortlink/common/errors.ts';
import { isEmptyValue, optionAttributes } from '@shortlink/common/links/link-attributes.ts';
import type { ServiceClient } from '@shortlink/proto/grpc-service.ts';
import {
  CreateLinkRequestSchema,
  DeleteLinkRequestSchema,
  GetLinkRequestSchema,
  RecoverLinkRequestSchema,
  UpdateLinkRequestSchema,
} from '@shortlink/proto/links.ts';
import type { Link, LinkAdminService, LinksService } from '@shortlink/proto/links.ts';
import { LinkRejectedError } from '../ports/link-api.ts';
import type { LinkApi, LinkFields, StoredLink } from '../ports/link-api.ts';

/** The `validFrom` time that marks a pending link, and keeps it from redirecting before it is disabled. */
const pendingUntilMs = optionAttributes.validFromMs.max;
const rejections: readonly ErrorKind[] = [
  'invalid',
  'forbidden',
  'notFound',
  'conflict',
  'gone',
  'linkBlocked',
  'preconditionFailed',
  'tooLarge',
];

/** Nodes of the previous release lack the call that recovers a link. */
const unrecoverable: ReadonlySet<unknown> = new Set([status.NOT_FOUND, status.UNIMPLEMENTED]);

export interface CallOptions {
  readonly metadata: Metadata;
  readonly deadline: number;
}

/** Runs a gRPC call on one node. */
type Call = <T>(
  signal: AbortSignal,
  run: (
    client: ServiceClient<typeof LinksService> & ServiceClient<typeof LinkAdminService>,
    options: CallOptions,
  ) => Promise<T>,
) => Promise<T>;

export function grpcLinkApi(callNode: Call): LinkApi {
  const call: Call = async (signal, run) =>
    callNode(signal, async (client, options) => run(client, options).catch(throwRejection));
  return {
    async get(code, signal) {
      const request = create(GetLinkRequestSchema, { code, includeExpired: true });
      try {
        return storedLink(await call(signal, async (client, options) => client.getLink(request, options)));
      } catch (error) {
        if (error instanceof LinkRejectedError && ['notFound', 'gone'].includes(error.kind)) return undefined;
        throw error;
      }
    },
    async create(code, creatorId, { disabled, ...fields }, signal) {
      // A start time excludes a redirect status, so a pending link gets its status from the update that completes it.
      const initial = setFields(disabled ? { ...fields, redirectStatus: 0 } : fields);
      const pending = disabled ? { validFrom: timestampFromMs(pendingUntilMs) } : {};
      const request = create(CreateLinkRequestSchema, { link: { ...initial, ...pending, code, creatorId } });
      return storedLink(await call(signal, async (client, options) => client.createLink(request, options)));
    },
    async recover(code, creatorId, signal) {
      const request = create(RecoverLinkRequestSchema, { code, creatorId });
      const recovered = await call(signal, async (client, options) =>
        client.recoverLink(request, options).catch((error: unknown) => {
          if (error instanceof Error && 'code' in error && unrecoverable.has(error.code)) return undefined;
          throw error;
        }),
      );
      return recovered && storedLink(recovered);
    },
    async update({ code, revision, isPending }, { disabled, ...changes }, signal) {
      const cleared = Object.entries(changes).flatMap(([name, value]) => (isEmptyValue(value) ? [name] : []));
      const request = create(UpdateLinkRequestSchema, {
        ...setFields(changes),
        ...(disabled === undefined ? {} : { disabled }),
        code,
        ifRevision: revision,
        clearAttributes: [...cleared, ...(isPending ? ['validFrom'] : [])].map(snakeCase),
      });
      return storedLink(await call(signal, async (client, options) => client.updateLink(request, options)));
    },
    async delete({ code, revision }, signal) {
      const request = create(DeleteLinkRequestSchema, { code, ifRevision: revision });
      await call(signal, async (client, options) => client.deleteLink(request, options));
    },
  };
}

/** Returns the fields that are not empty. They have the same names in the messages. */
function setFields(fields: Partial<LinkFields>): object {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => !isEmptyValue(value)));
}

function snakeCase(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

function storedLink(response: { readonly link?: Link | undefined; readonly expired?: boolean }): StoredLink {
  const link = defined(response.link, 'link in the response');
  const isPending = link.validFrom !== undefined && timestampMs(link.validFrom) === pendingUntilMs;
  return { ...link, isPending, isExpired: response.expired === true };
}

/** Several error kinds share one gRPC status code, so the kind is read from its trailer. */
function throwRejection(error: unknown): never {
  if (error instanceof Error && 'details' in error && 'metadata' in error && error.metadata instanceof Metadata) {
    const [trailer] = error.metadata.get('shortlink-error-kind');
    const kind = rejections.find((one) => one === trailer);
    if (kind !== undefined) throw new LinkRejectedError(kind, String(error.details));
  }
  throw error;
}

// SPDX-License-Identifier: Apache-2.0
// Implements the operations on links.
import type { Json } from '@shortlink/api/operation.ts';
import type { linkChanges, linkOperations, newLink } from '@shortlink/api/resources/links.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { AttentionService } from '../../../services/analytics/attention/attention.ts';
import { targetCodeOf } from '../../../services/links/aliases/alias-targets.ts';
import type { ShortUrls } from '../../../services/links/domains/short-urls.ts';
import type { NewLink } from '../../../services/links/fields/link-fields.ts';
import type { LinksService } from '../../../services/links/links.ts';
import type { LinkChanges } from '../../../services/links/write/change-links.ts';
import type { CreateOutcome } from '../../../services/links/write/create-request.ts';
import { problemOfError } from '../../shared/error-body.ts';
import { publicPrefix, requestHead } from '../../shared/public-url.ts';
import { prefersPlainText } from '../request/accept.ts';
import { RawResponse } from '../request/handler.ts';
import type { Handlers, RequestOptions } from '../request/handler.ts';
import { setWarningHeader } from '../request/warning-header.ts';
import { linkJson } from './link-json.ts';
import { qrResponse } from './qr-image.ts';

export function linkHandlers(
  { links, attention }: { readonly links: LinksService; readonly attention: AttentionService },
  shortUrls: ShortUrls,
  localUrls: ShortUrls,
): Handlers<typeof linkOperations> {
  // Like visits, targets are read from a quorum.
  const targetStatuses = async (found: readonly Link[], options: RequestOptions) =>
    links.targetStatuses(options.consistency === 'stale' ? [] : found, options);
  return {
    createLink: async ({ body }, { options, message, setHeader }) => {
      const link = await links.create(newLinkOf(body), options);
      const path = encodeURIComponent(link.code).replaceAll('%2F', '/');
      setHeader('location', `${publicPrefix(requestHead(message))}/api/v1/links/${path}`);
      const json = linkJson(link, shortUrls);
      const shortUrl = json.shortUrl ?? localUrls.of(link.code);
      if (shortUrl !== undefined) setHeader('link', `<${shortUrl}>; rel="shortlink"`);
      const isText = prefersPlainText(message.headers.accept);
      if (!isText && link.reused !== true) return json;
      const headers = { etag: `"${link.revision}"`, ...(isText && { 'content-type': 'text/plain; charset=utf-8' }) };
      const text = isText ? localUrls.forClient(link.code, message.headers.host) : JSON.stringify(json);
      return new RawResponse(link.reused ? 200 : 201, headers, text);
    },
    createLinks: async ({ body }, { options }) => {
      const outcomes = await links.createBatch(body.links.map(newLinkOf), options);
      return { results: outcomes.map((outcome) => batchResult(outcome, shortUrls)) };
    },
    listLinks: async (query, { options }) => {
      const page = await links.list(query, options);
      const targets = await targetStatuses(page.links, options);
      return {
        links: page.links.map((link) => ({ ...linkJson(link, shortUrls), targetStatus: targets.get(link.code) })),
        cursor: page.cursor ?? null,
        nextCursor: page.cursor,
      };
    },
    getLink: async ({ code }, { options }) => {
      const link = await links.get(code, options);
      // Visits are read from a quorum, which a stale read must not need.
      const used = options.consistency === 'linearizable' ? await links.usedVisits(link, options) : 0;
      const targets = await targetStatuses([link], options);
      return { ...linkJson(link, shortUrls), usedVisits: used || undefined, targetStatus: targets.get(link.code) };
    },
    findLink: async (query, { options }) => linkJson((await links.find(query, options)).link, shortUrls),
    getQrCode: async ({ code, ...image }, { options, setHeader }) => {
      const link = await links.get(code, options);
      const status = (await targetStatuses([link], options)).get(link.code) ?? 'active';
      if (status !== 'active')
        setWarningHeader({ setHeader }, [
          `${link.code} is an alias of ${targetCodeOf(link)}, whose status is ${status}`,
        ]);
      return qrResponse(localUrls.of(link.code), image);
    },
    updateLink: async ({ code, ifUnusedSince, body }, { options }) => {
      const { ifRevision } = options;
      // The update puts the link in use, so only the revision tells its retry from a new request.
      if (ifUnusedSince !== undefined && ifRevision === undefined)
        throw new ServiceError('invalid', 'an update with ifUnusedSince also needs the revision of the link', {
          field: 'ifUnusedSince',
        });
      if (ifUnusedSince !== undefined) await attention.checkUnused(code, ifUnusedSince.ms, options);
      return linkJson(await links.update(code, { ...linkChangesOf(body), ifRevision }, options), shortUrls);
    },
    deleteLink: async ({ code, ifUnusedSince }, { options, setHeader }) => {
      if (ifUnusedSince !== undefined) await attention.checkUnused(code, ifUnusedSince.ms, options);
      await links.delete(code, options);
      setWarningHeader({ setHeader }, await links.aliasWarnings(code, options));
    },
  };
}

export function newLinkOf({ expiresAt, validFrom, ...fields }: Json<typeof newLink>): NewLink {
  return { ...fields, expiresAtMs: expiresAt ?? undefined, validFromMs: validFrom };
}

export function linkChangesOf({ expiresAt, validFrom, ...fields }: Json<typeof linkChanges>): LinkChanges {
  return { ...fields, expiresAtMs: expiresAt, validFromMs: validFrom };
}

function batchResult(outcome: CreateOutcome, shortUrls: ShortUrls) {
  if (outcome.ok) {
    const link = linkJson(outcome.link, shortUrls);
    return link.reused === true ? ({ status: 200, link } as const) : ({ status: 201, link } as const);
  }
  const error = problemOfError(outcome.error);
  return { status: error.status, error };
}

// SPDX-License-Identifier: Apache-2.0
// Converts links between gRPC messages and service types.
import { create } from '@bufbuild/protobuf';
import { ServiceError } from '@shortlink/common/errors.ts';
import {
  mapBooleanOptions,
  mapTextOptions,
  optionsOf,
  publicAttributeNames,
  publicAttributesOf,
  settableOptionNames,
} from '@shortlink/common/links/link-attributes.ts';
import type { LinkOptions } from '@shortlink/common/links/link-attributes.ts';
import { originalCreationMs, originalUpdateMs } from '@shortlink/common/links/link-origin.ts';
import { LinkSchema, RedirectRuleSchema } from '@shortlink/proto/links.ts';
import type { Link as LinkMessage, NewLink as NewLinkMessage, UpdateLinkRequest } from '@shortlink/proto/links.ts';
import type { Link } from '../../core/links/rows/link.ts';
import type { ShortUrls } from '../../services/links/domains/short-urls.ts';
import type { NewLink } from '../../services/links/fields/link-fields.ts';
import type { LinkChanges } from '../../services/links/write/change-links.ts';
import type { SavedLink } from '../../services/links/write/link-warnings.ts';
import { millisecondsOf, numberOf, textOf, timestampOf } from './values.ts';

/** @throws ServiceError invalid */
export function newLinkOf(message: NewLinkMessage | undefined, field: string): NewLink {
  if (message === undefined) throw new ServiceError('invalid', `${field} is required`, { field });
  return {
    url: message.url,
    code: textOf(message.code),
    domain: textOf(message.domain),
    codeLength: message.codeLength === 0 ? undefined : message.codeLength,
    expiresAtMs: millisecondsOf(message.expireTime, `${field}.expire_time`),
    creatorId: textOf(message.creatorId),
    reuse: message.reuse,
    ...publicAttributesOf(message),
    ...optionsOfRequest(message),
  };
}

/** @throws ServiceError invalid */
export function changesOf(request: UpdateLinkRequest): LinkChanges {
  const { url, expireTime, clearExpireTime, disabled, ifRevision } = request;
  const expiresAtMs = millisecondsOf(expireTime, 'expire_time');
  if (clearExpireTime && expiresAtMs !== undefined) {
    throw new ServiceError('invalid', 'expire_time cannot be combined with clear_expire_time', {
      field: 'clear_expire_time',
    });
  }
  return {
    url,
    expiresAtMs: clearExpireTime ? null : expiresAtMs,
    disabled,
    ifRevision: numberOf(ifRevision, 'if_revision'),
    ...attributeChangesOf(request),
  };
}

function optionsOfRequest(request: NewLinkMessage | UpdateLinkRequest): LinkOptions & Pick<NewLink, 'password'> {
  const { validFrom, password, maxVisits, redirectStatus } = request;
  const rules = request.rules.length === 0 ? undefined : request.rules;
  return {
    validFromMs: millisecondsOf(validFrom, 'valid_from'),
    password,
    maxVisits,
    rules,
    redirectStatus,
    ...mapTextOptions((name) => request[name]),
    ...mapBooleanOptions((name) => request[name]),
  };
}

/** Maps the names in `clear_attributes` to the service's field names. */
const clearable = new Map(
  [...publicAttributeNames, ...settableOptionNames].map((name) => [
    name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
    name === 'validFrom' ? 'validFromMs' : name,
  ]),
);

function attributeChangesOf(request: UpdateLinkRequest): LinkChanges {
  const changes: Record<string, unknown> = optionsOfRequest(request);
  for (const name of publicAttributeNames) {
    const value = request[name];
    // Protobuf cannot distinguish an empty list from an absent one.
    if (value !== undefined && (typeof value === 'string' || value.length > 0)) changes[name] = value;
  }
  const field = 'clear_attributes';
  for (const name of new Set(request.clearAttributes)) {
    const key = clearable.get(name);
    if (key === undefined)
      throw new ServiceError('invalid', `${field} must contain only: ${[...clearable.keys()].join(', ')}`, { field });
    if (changes[key] !== undefined)
      throw new ServiceError('invalid', `${name} cannot be both set and cleared`, { field });
    changes[key] = null;
  }
  return changes;
}

/** @param shortUrls undefined for watch events, which have no short URL */
export function linkMessage(link: Link, shortUrls?: ShortUrls): LinkMessage {
  const message = create(LinkSchema, {
    code: link.code,
    url: link.url,
    creatorId: link.creatorId,
    createTime: timestampOf(originalCreationMs(link)),
    updateTime: timestampOf(originalUpdateMs(link)),
    ...(link.expiresAtMs === undefined ? {} : { expireTime: timestampOf(link.expiresAtMs) }),
    disabled: link.disabled,
    revision: BigInt(link.revision),
    shortUrl: shortUrls?.of(link.code) ?? '',
    banned: shortUrls?.isBanned(link) === true,
  });
  return Object.assign(message, publicAttributesOf(link), optionFieldsOf(link));
}

/** Returns the message fields for a link's options, block, warnings and reuse, or undefined if it has none. */
export function optionFieldsOf(link: SavedLink): Partial<LinkMessage> | undefined {
  const blocked = link.block !== undefined;
  const options = optionsOf(link);
  const outcome = (link.warnings ?? link.reused) && {
    warnings: [...(link.warnings ?? [])],
    reused: link.reused === true,
  };
  if (options === undefined) return blocked ? { blocked } : outcome;
  const { validFromMs, passwordHash, maxVisits = 0, rules = [], redirectStatus = 0 } = options;
  return {
    ...(validFromMs === undefined ? {} : { validFrom: timestampOf(validFromMs) }),
    blocked,
    ...outcome,
    hasPassword: passwordHash !== undefined,
    maxVisits,
    redirectStatus,
    ...mapTextOptions((name) => options[name] ?? ''),
    ...mapBooleanOptions((name) => options[name] ?? false),
    rules: rules.map(({ devices = [], languages = [], countries = [], percent, url }) =>
      create(RedirectRuleSchema, {
        devices: [...devices],
        languages: [...languages],
        countries: [...countries],
        ...(percent !== undefined && { percent }),
        url,
      }),
    ),
  };
}

// SPDX-License-Identifier: Apache-2.0
// The shape of a link is everything that selecting it and attributing its clicks needs, with each destination identified
// by its position instead of its URL. The links of a campaign have few shapes, even if each has its own URL.
import { defaultDomain, splitCode } from '@shortlink/common/links/domains.ts';
import type { LinkStatus } from '@shortlink/common/links/link-status.ts';
import type { IndexedLink } from '../../../../ports/search-index.ts';
import { hexId } from '../../click-storage/combinations.ts';
import { factsOf } from '../read/attribution.ts';
import type { LinkFacts } from '../read/attribution.ts';

/** The ID of a destination is the first position of its URL. `imported` is 0. */
export interface LinkShape extends LinkFacts {
  readonly creatorId: string;
  readonly domain: string;
  readonly status: LinkStatus;
  readonly isBlocked: boolean;
  readonly currentPosition: number;
}

type StoredShape = readonly [
  creatorId: string,
  domain: string,
  status: LinkStatus,
  flags: number,
  tags: readonly string[],
  currentPosition: number,
  destinations: readonly (readonly [
    position: number,
    uses: number,
    source: string,
    medium: string,
    campaign: string,
  ])[],
];

const flagBits = { isBlocked: 1, isEdited: 2, lacksDestinations: 4 } as const;

/** Returns one line of JSON. */
export function encodeLinkShape(link: IndexedLink): string {
  const { tags, isEdited, lacksDestinations, currentId, destinations } = factsOf(link);
  const positionOf = (id: string): number => destinations.findIndex((one) => one.id === id);
  const flags =
    (link.block === undefined ? 0 : flagBits.isBlocked) |
    (isEdited ? flagBits.isEdited : 0) |
    (lacksDestinations ? flagBits.lacksDestinations : 0);
  const stored: StoredShape = [
    link.creatorId,
    splitCode(link.code).domain ?? defaultDomain,
    link.status,
    flags,
    tags,
    positionOf(currentId),
    destinations.map(({ id, uses, utm }) => [positionOf(id), uses, utm.utmSource, utm.utmMedium, utm.utmCampaign]),
  ];
  return JSON.stringify(stored);
}

export function decodeLinkShape(text: string): LinkShape {
  const [creatorId, domain, status, flags, tags, currentPosition, destinations] = JSON.parse(text) as StoredShape;
  return {
    creatorId,
    domain,
    status,
    tags,
    imported: 0,
    isBlocked: (flags & flagBits.isBlocked) !== 0,
    isEdited: (flags & flagBits.isEdited) !== 0,
    lacksDestinations: (flags & flagBits.lacksDestinations) !== 0,
    currentPosition,
    currentId: hexId(currentPosition),
    destinations: destinations.map(([position, uses, utmSource, utmMedium, utmCampaign]) => ({
      id: hexId(position),
      uses,
      utm: { utmSource, utmMedium, utmCampaign },
    })),
  };
}

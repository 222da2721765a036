// SPDX-License-Identifier: Apache-2.0
import { dayMs, minuteMs } from '@shortlink/common/durations.ts';
import { brandChecks, siteLimits } from '@shortlink/common/links/domain-site.ts';
import { domainLimits } from '@shortlink/common/links/domains.ts';
import { checkAddressRange, checkListenAddress, checkReachableAddress } from './addresses.ts';
import { describeShare } from './memory-shares.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

const gib = 2 ** 30;

/** Options for redirects and the pages that visitors see. The CRD accepts only values that pass these checks. */
export const redirectOptions = {
  'redirect.address': {
    field: undefined,
    kind: 'string',
    default: '0.0.0.0:8080',
    unit: 'host:port',
    check: checkListenAddress,
    help: 'Listen address for redirects.',
  },
  'redirect.advertise': {
    field: undefined,
    kind: 'string',
    derived: 'host of peer.advertise, port of redirect.address',
    unit: 'host:port',
    check: checkReachableAddress,
    help: 'Redirect address that this node advertises.',
  },
  'redirect.status': {
    field: 'spec.redirect.status',
    kind: 'enum',
    values: [301, 302, 303, 307, 308],
    default: 302,
    help: 'HTTP status code for redirects. Clients cache any of them for redirect.maxAgeSeconds.',
  },
  'redirect.statusWithQuery': {
    field: 'spec.redirect.statusWithQuery',
    kind: 'bool',
    default: true,
    help: 'Apply redirect.status and redirect.maxAgeSeconds to links whose only option is forwardQuery. With false, they get an uncached 302.',
  },
  'redirect.maxAgeSeconds': {
    field: 'spec.redirect.maxAgeSeconds',
    kind: 'int',
    default: 30,
    min: 0,
    max: 31_536_000,
    unit: 's',
    help: 'How long clients may cache a redirect (Cache-Control max-age), capped at the link’s expiry. 0 sends no-store.',
  },
  'redirect.noindex': {
    field: 'spec.redirect.noindex',
    kind: 'bool',
    default: true,
    help: 'Send X-Robots-Tag: noindex with redirects. Error pages, forms and previews always have this header.',
  },
  'redirect.corsOrigin': {
    field: 'spec.redirect.corsOrigin',
    kind: 'string',
    default: '',
    unit: 'origin',
    check: (text) =>
      /^(?:\*|https?:\/\/[a-z\d][a-z\d.-]*(?::\d{1,5})?\/?)?$/i.test(text)
        ? undefined
        : 'not * or one ASCII origin without a path, such as https://app.example.com',
    help: 'Origin whose pages may fetch short links, such as https://app.example.com, or `*` for all. If empty, no CORS header is sent.',
  },
  'redirect.threads': {
    field: 'spec.redirect.threads',
    kind: 'int',
    default: 1,
    min: 1,
    max: 64,
    help: 'Worker threads that serve redirects.',
  },
  'redirect.cacheBytes': {
    field: 'spec.redirect.cacheSize',
    kind: 'bytes',
    derived: describeShare('redirect.cacheBytes'),
    min: 0,
    max: 16 * gib,
    help:
      'Size of each redirect thread’s LRU link cache, at about 140 bytes per link. Limited to half of the memory ' +
      'or 3GiB, whichever is less. With 0, every redirect reads the database.',
  },
  'redirect.leases': {
    field: 'spec.redirect.leases',
    kind: 'bool',
    default: true,
    help:
      'Serve redirects from memory while holding a read lease. Disable this on machines that can be suspended or ' +
      'live-migrated: their clocks pause, so a visitor could be redirected to a link’s previous URL.',
  },
  'redirect.staleAfterMs': {
    field: undefined,
    kind: 'durationMs',
    default: 3000,
    min: 0,
    max: dayMs,
    help:
      'How long to wait for an unresponsive shard before serving redirects from local data, with an Age header. ' +
      'Requires redirect.leases and the link cache.',
  },
  'redirect.staleMaxMs': {
    field: undefined,
    kind: 'durationMs',
    default: 60 * minuteMs,
    min: 0,
    max: 7 * dayMs,
    help: 'Maximum age of the data in a stale redirect. Older data results in 503. 0 disables stale redirects.',
  },
  'redirect.maxConnections': {
    field: 'spec.redirect.maxConnections',
    kind: 'int',
    default: 10_000,
    min: 1,
    max: 1_000_000,
    help:
      'Maximum open connections per redirect thread. Additional connections are dropped. Reduced automatically if ' +
      'the open file limit is too low.',
  },
  'redirect.goLinkDomains': {
    field: 'spec.redirect.goLinkDomains',
    kind: 'list',
    default: [],
    maxItems: domainLimits.count,
    unit: 'domain',
    check: (text) =>
      /^[\p{L}\p{N}][\p{L}\p{M}\p{N}.-]{0,127}$/u.test(text)
        ? undefined
        : 'not "default" or the name of a domain without a scheme or port, such as go.example.com',
    help: 'Domains on which lower-case codes match in any case, and unknown codes lead to a page that offers to create them. Use default for the default domain. Also set api.publicUrl.',
  },
  'redirect.organization': {
    field: 'spec.redirect.organization',
    kind: 'string',
    default: '',
    check: brandChecks.organization,
    help: 'Name shown on the pages that visitors see, such as the password form.',
  },
  'redirect.contactUrl': {
    field: 'spec.redirect.contactUrl',
    kind: 'string',
    default: '',
    unit: 'URL',
    check: brandChecks.contactUrl,
    help: 'Target of a contact link on the pages that visitors see, such as mailto:help@example.com.',
  },
  'redirect.logo': {
    field: 'spec.redirect.logo',
    kind: 'string',
    default: '',
    unit: 'data URL',
    maxLength: siteLimits.logoMaxLength,
    check: brandChecks.logo,
    help: 'Logo on the pages that visitors see: `data:image/png;base64,…` or another image type, up to 65,536 characters.',
  },
  'redirect.accentColor': {
    field: 'spec.redirect.accentColor',
    kind: 'string',
    default: '',
    unit: 'color',
    keepsDigits: true,
    check: brandChecks.accentColor,
    help: 'Color of buttons and links on the pages that visitors see, such as `"#1d5fd1"`. Links are darkened or lightened for contrast.',
  },
  'redirect.texts': {
    field: 'spec.redirect.texts',
    kind: 'string',
    default: '',
    maxLength: siteLimits.textsMaxLength,
    acceptsMapping: true,
    help: 'Sets texts of the pages that visitors see, in any language, with one line such as `de.continue: Los` for each, or with a mapping in the configuration file. Other lines are logged and ignored.',
  },
  'redirect.hideScheduledLinks': {
    field: 'spec.redirect.hideScheduledLinks',
    kind: 'bool',
    default: false,
    help: 'Show a link before its start time as an unknown code, instead of "Not available yet". The status is 404 in both cases.',
  },
  'redirect.countryFile': {
    field: undefined,
    kind: 'string',
    default: '',
    path: true,
    help: 'MMDB file that maps IP addresses to countries, such as GeoLite2 Country or DB-IP Lite. It is reloaded when it changes. Without it or redirect.countryHeader, countries are unknown.',
  },
  'redirect.countryHeader': {
    field: 'spec.redirect.countryHeader',
    kind: 'string',
    default: '',
    unit: 'header name',
    check: (text) => (/^[\w-]{0,64}$/.test(text) ? undefined : 'not the name of a header, such as CF-IPCountry'),
    help: 'Request header in which a CDN reports the visitor’s country, such as CF-IPCountry. It is accepted only from redirect.trustedProxies, and takes precedence over redirect.countryFile.',
  },
  'redirect.missesPerMinute': {
    field: 'spec.redirect.missesPerMinute',
    kind: 'int',
    default: 0,
    min: 0,
    max: 1_000_000,
    help: 'Maximum requests for unknown codes per minute from one /24 or /56 network, on each redirect thread. Above this limit, all requests from that network get 429. Behind a proxy, also set redirect.trustedProxies. 0 disables the limit.',
  },
  'redirect.trustedProxies': {
    field: 'spec.redirect.trustedProxies',
    kind: 'list',
    default: [],
    maxItems: 1000,
    unit: 'IP address or CIDR range',
    check: checkAddressRange,
    help: 'Proxies whose X-Forwarded-For header identifies the visitor. For all other peers, the address of the connection is used.',
  },
} as const satisfies NodeOptionTable;

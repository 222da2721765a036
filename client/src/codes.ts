// SPDX-License-Identifier: Apache-2.0
// The code of a link is `PATH` in the default domain, and `PATH@DOMAIN` in any other.

export { defaultDomain, findDomain, hostsOf, joinCode, splitCode } from './domains.gen.ts';
export { hostNameOf } from './host-names.gen.ts';
export { codeOfShortUrl, hasHttpScheme, percentDecoded } from './short-urls.gen.ts';

// SPDX-License-Identifier: Apache-2.0
// The intended differences between earlier releases and this one in generated histories. See compat/README.md.
import { changedSince08 } from './changed-since-0.8.ts';
import type { ChangedHistory } from './histories/compare-releases.ts';

/** Matches a history whose last step has an option that names a host that the default domain has dropped. */
function afterDroppedHost(option: string): RegExp {
  const setDefaultHosts = 'setHosts(?![^;]* domain=)';
  return new RegExp(`${setDefaultHosts}[^;]* alias=([\\w.]+)[ ;].*${setDefaultHosts}.*; ${option}=\\1(?: [^;]*)?$`);
}

/** The causes for which generated histories have other results than on a release. */
export const changedHistories: readonly ChangedHistory[] = [
  ...changedSince08,
  // Differences from release 0.9 follow.
  {
    conflict: {
      kept: '0.8.0',
      difference: 'The former address of a renamed person selects them while nobody else has it.',
    },
    releases: ['0.9.0'],
    changelog: 'selects them by their former address again',
    example: 'singleSignOn; changeAddress; passAddressOn',
    after: /changeAddress.*passAddressOn/,
    pattern:
      /^reads: resolveOwners\(.*\) owners\[\]\.(?:creatorId: "\S+@\S+" → "user:\w+"|label: .* → .*no longer has.*)$/,
  },
  {
    conflict: {
      kept: '0.8.0',
      difference: 'A former address is ambiguous if a key has it as its creator ID in another spelling.',
    },
    releases: ['0.9.0'],
    changelog: 'selects them by their former address again',
    example: 'invite; addressKey upperCase=yes; changeAddress; passAddressOn',
    after: /upperCase=yes.*changeAddress.*passAddressOn/,
    pattern:
      /^reads: resolveOwners\(.*\) owners\[\]\.(?:creatorId: "(\S+@\S+)" → "\1"|label: "the API key \w+" → undefined)$/i,
  },
  {
    conflict: { kept: '0.8.0', difference: 'A team is saved although one member names several people.' },
    releases: ['0.9.0'],
    changelog: 'A team or a domain is saved even if its list has',
    example: 'invite; singleSignOn verified=unknown; nameSeveralPeople via=setTeam',
    pattern: /^nameSeveralPeople: setTeam\(root\) status: 409 → 200$/,
    diverges: true,
  },
  {
    conflict: { kept: '0.8.0', difference: 'A host that the default domain drops does not become a former host.' },
    releases: ['0.9.0'],
    changelog: 'a host that you drop from the default domain is unassigned',
    example: 'setHosts alias=b.example; createLink; setHosts',
    after: /setHosts(?![^;]* domain=)[^;]* alias=.*; setHosts(?![^;]* domain=)/,
    pattern: /\bformerHosts(?:\.length: .*\(fewer\)|: .* → undefined)$/,
  },
  {
    conflict: {
      kept: '0.8.0',
      difference: 'A host that the default domain has dropped is already released.',
    },
    releases: ['0.9.0'],
    changelog: 'The host needs no `domain release`, which exits with code 3',
    example: 'setHosts alias=b.example; setHosts; releaseHost host=b.example',
    after: afterDroppedHost('releaseHost host'),
    pattern: /^releaseHost: .* (?:domain: "default" → undefined|links: \d+ → undefined|status: 0 → 3)$/,
    diverges: true,
  },
  {
    conflict: {
      kept: '0.8.0',
      difference: 'An import does not resolve a destination on a host that the default domain has dropped.',
    },
    releases: ['0.9.0'],
    changelog: 'An import stores a destination on that host as written',
    example: 'setHosts alias=b.example; createLink path=007; setHosts; importFromStaging link=007 site=b.example',
    after: afterDroppedHost('importFromStaging[^;]* site'),
    pattern: /^importFromStaging: (?:shortlink import\(root\) status: 2 → 0$|.* links\[\]\.url: )/,
    diverges: true,
  },
  {
    conflict: { kept: '0.8.0', difference: 'The public URL takes a host that another domain has dropped.' },
    releases: ['0.9.0'],
    changelog: '`links.publicUrl` takes a host that another domain has dropped',
    example:
      'addDomain alias=b.example; createLink domain=a.example; setHosts domain=a.example; changePublicUrl host=b.example',
    after: /setHosts[^;]* domain=.*changePublicUrl|changePublicUrl.*setHosts[^;]* domain=/,
    pattern:
      /^(?:changePublicUrl|setHosts): listDomains\(root\) retiredHosts(?:\.length: .*\(fewer\)|: .* → undefined)$/,
    diverges: true,
  },
  {
    wrong: 'A sign-in at the new address of a SCIM account could become a colleague whose address it had by mistake.',
    releases: ['0.9.0'],
    changelog: 'An invited person whom SCIM has renamed gets a second entry at their first single sign-on',
    example: 'invite; changeAddress; singleSignOn',
    after: /changeAddress who=(\w+).*singleSignOn who=\1\b(?![^;]* verified=)[^;]*$/,
    pattern: /^singleSignOn: getSession\(.*\) (?:userId|creatorId|userCreatorId):/,
    diverges: true,
  },
  {
    wrong: 'The next person at an address took over the links of a deleted person whose address keys had been revoked.',
    releases: ['0.9.0'],
    changelog: 'the next person at their address took over the links of those keys',
    example: 'singleSignOn verified=unknown; addressKey; disable who=ann; deleteUser; passAddressOn; invite who=newann',
    after:
      /^(?=.*singleSignOn).*addressKey.*; (?:disable|deactivate|revokeKey).*; deleteUser.*; (?:invite|singleSignOn|addressKey)[^;]*$/,
    pattern: /\) (?:userId|holderId|creatorId|userCreatorId|adopted(?!: undefined)|adoptable): /,
    diverges: true,
  },
  {
    wrong:
      'An offboarding did not name the service keys of a duplicate who had only keys, so they kept working unnoticed.',
    releases: ['0.9.0'],
    changelog: 'offboarding them did not name the service keys',
    example: 'singleSignOn verified=unknown; addressKey; keyForPerson who=ann+; disable who=ann',
    after: /^(?=.*verified=unknown)(?=.*addressKey).*keyForPerson.*; (?:disable|deactivate|deleteUser)/,
    pattern: /\b(?:serviceKeys|keyIdsAboveRole|remainingAccess|remainingKeys)\.length: .*\(more\)$/,
  },
  {
    conflict: {
      kept: '0.8.0',
      difference: 'A change that no visitor notices is accepted for an alias of a blocked link.',
    },
    releases: ['0.9.0'],
    changelog: 'The title, tags and notes of an alias of a blocked link can be changed',
    example: 'createLink; addAlias; setOption link=sale option=confirmVisit; blockLink; restoreLink link=sale',
    after: /addAlias.*(?:blockLink|banHost|banPerson).*; (?:restoreLink|resumeLink)[^;]*$/,
    pattern: /^(?:restoreLink|resumeLink): .* status: (?:403 → 200|1 → 0)$/,
    diverges: true,
  },
];

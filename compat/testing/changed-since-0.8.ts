// SPDX-License-Identifier: Apache-2.0
// The differences that release 0.9 introduced in generated histories. The full tier compares the current node with 0.8.
import type { ChangedHistory } from './histories/compare-releases.ts';

export const changedSince08: readonly ChangedHistory[] = [
  {
    wrong: 'The owner of an alias could escape the block of its target by changing the alias.',
    releases: ['0.8.0'],
    changelog: 'While a link is blocked, its aliases cannot be pointed elsewhere',
    example: 'createLink; addAlias; blockLink; editLink link=sale',
    after:
      /addAlias.*(?:blockLink|banHost|banPerson).*; (?:setOption[^;]* option=(?:rule|maxVisits)|(?!setOption))[^;]*$/,
    pattern:
      /^(?:editLink|turnIntoAlias|setOption|stopLink|resumeLink|restoreLink): (?:updateLink|restoreLink|change|shortlink (?:link (?:update|restore)|change))\(.*\) status: (?:(?:200|4\d\d) → 403|[02] → 1)$/,
    diverges: true,
  },
  {
    wrong: 'The rules of an alias kept redirecting while its target was blocked.',
    releases: ['0.8.0'],
    changelog: 'their own rules, templates and fallback URLs stop',
    example: 'createLink; addAlias; setOption link=sale option=rule; blockLink',
    after: /addAlias.*option=rule.*(?:blockLink|banHost|banPerson)[^;]*$/,
    pattern: / visit\(.*\) (?:location: "\S+\/de\?|status: 302 → 404$)/,
    diverges: true,
  },
  {
    conflict: {
      kept: '0.9.0',
      difference:
        'A disabled or blocked link that has expired returns 410. Release 0.8 also returned 404, if it was cached.',
    },
    releases: ['0.8.0'],
    changelog: 'A disabled or blocked link returns 410 once it has expired',
    after: /(?=.*how=expire.*wait).*(?:stopLink(?![^;]* how=)|blockLink|banHost|banPerson)/,
    pattern: / visit\(.*\) status: 404 → 410$/,
  },
  {
    conflict: { kept: '0.9.0', difference: 'A link can become an alias. Release 0.8 rejected that request.' },
    releases: ['0.8.0'],
    changelog: 'an existing link can become an alias',
    example: 'createLink; createLink; turnIntoAlias',
    after: /(?:turnIntoAlias|addAlias.*editLink.*restoreLink)[^;]*$/,
    pattern: /^(?:turnIntoAlias|restoreLink): .* status: (?:422 → \d+|2 → \d)$/,
    diverges: true,
  },
  {
    wrong:
      "A new key silently gave access to someone else's links. The history revokes the key that the warning names.",
    releases: ['0.8.0'],
    changelog: "a new key warns if it shares its links with someone else's",
    example: 'singleSignOn; addressKey; singleSignOn address=new; passAddressOn; addressKey who=newann',
    after: /passAddressOn|deleteUser/,
    pattern:
      /^addressKey: (?:getSession\(.*-key\+*\) status: 200 → 401|listUsers.*(?:addressKeys|keyIdsAboveRole)\.length: .*\(fewer\))/,
    diverges: true,
  },
  {
    wrong:
      'A successor with a key for their address got an owner ID under which the key of a predecessor acted as them.',
    releases: ['0.8.0'],
    changelog: "a deleted person's keys do not pass to the next holder of the address, or act as them",
    example: 'invite; addressKey; detachKey; deleteUser; addressKey',
    after: /passAddressOn|deleteUser/,
    pattern: /^addressKey: listUsers\(root\) users\[\]\.creatorId: "\S+@\S+" → undefined$/,
    diverges: true,
  },
  {
    wrong: 'Enabling a person revoked the keys that had been created for their address while they were disabled.',
    releases: ['0.8.0'],
    changelog: 'Enabling a person no longer revokes the keys that were created for their address',
    example: 'addressKey; changeAddress; passAddressOn; disable who=ann; addressKey who=newann; readmit',
    after: /passAddressOn.*addressKey/,
    pattern: /^readmit: (?:getSession\(.*held-key\+*\) status: 401 → 200|listUsers.*addressKeys\.length: .*\(more\))/,
    diverges: true,
  },
  {
    wrong: 'A key for the former address of a person whom SCIM had renamed was given to that person.',
    releases: ['0.8.0'],
    changelog: 'the old one no longer selects them in `person:ADDRESS` or `user invite`',
    example: 'invite; changeAddress; passAddressOn; addressKey who=newann',
    after: /changeAddress.*passAddressOn.*addressKey who=new[^;]*$/,
    pattern:
      /^addressKey: (?:(?:createApiKey|shortlink api-key create)\(root\) id:|.* holderId:|listUsers\(root\) users(?:\.length: .*\(more\)|\[\]\.addressKeys\.length: .*\(fewer\)))/,
    diverges: true,
  },
  {
    conflict: {
      kept: '0.9.0',
      difference:
        'The next person at the former address of an invited person can be invited. Release 0.8 rejected that.',
    },
    releases: ['0.8.0'],
    changelog: 'The new holder can be invited and can sign in',
    example: 'invite; changeAddress; passAddressOn; invite who=newann',
    after: /changeAddress.*passAddressOn.*invite who=new[^;]*$/,
    pattern: /^invite: inviteUser\(.*\) status: 409 → 201$/,
    diverges: true,
  },
  {
    conflict: {
      kept: '0.9.0',
      difference:
        'The next person at the former address of a single sign-on can be invited. Release 0.8 rejected that.',
    },
    releases: ['0.8.0'],
    changelog: 'The new holder can be invited and can sign in',
    example: 'singleSignOn; changeAddress; passAddressOn; invite who=newann',
    after: /changeAddress.*passAddressOn.*invite who=new[^;]*$/,
    pattern: /^invite: inviteUser\(.*\) status: 412 → 201$/,
    diverges: true,
  },
  {
    conflict: {
      kept: '0.9.0',
      difference: 'The candidates for an address include a person who has it as a further creator ID.',
    },
    releases: ['0.8.0'],
    changelog: 'When an email address passes to someone else, the two people stay separate.',
    example: 'invite; addressKey; singleSignOn; singleSignOn address=new; passAddressOn; invite who=newann adopt=yes',
    after: /(?:addressKey|merge).*passAddressOn/,
    pattern: /^reads: resolveOwners\(.*\) owners\[\]\.candidates\.length: .*\(more\)$/,
  },
  {
    wrong: 'Offboarding a renamed account also ended the access of the next person at its former address.',
    releases: ['0.8.0'],
    changelog: 'Offboarding the predecessor no longer disables the new holder or revokes their keys',
    example: 'singleSignOn verified=unknown; changeAddress; passAddressOn; addressKey who=newann; disable who=ann',
    after: /changeAddress.*passAddressOn.*(?:invite|addressKey) who=new/,
    pattern:
      /^(?:disable|deleteUser|deactivate): .*(?:(?:revokedKeys|alsoDisabledIds)\b.*(?:\(fewer\)|→ undefined)|getSession\(new.*\) status: 401 → 200)$/,
    diverges: true,
  },
  {
    conflict: {
      kept: '0.9.0',
      difference:
        'The next person at the address of a renamed and deactivated one can sign in. Release 0.8 rejected that.',
    },
    releases: ['0.8.0'],
    changelog: 'can sign in, even if their predecessor was deactivated',
    example: 'invite; changeAddress; deactivate; passAddressOn; singleSignOn who=newann',
    after: /changeAddress.*(?:deactivate.*passAddressOn|passAddressOn.*deactivate).*singleSignOn who=new[^;]*$/,
    pattern: /^singleSignOn: finishSignIn\(anonymous\) status: 403 → 303$/,
    diverges: true,
  },
  {
    wrong:
      'A further key could replace its holder’s name and owner ID, at random among equal roles, so they lost their links.',
    releases: ['0.8.0'],
    changelog: 'A further key with another spelling of their address does not change their owner ID',
    example: 'addressKey; addressKey role=admin upperCase=yes',
    after: /addressKey.*(?:addressKey|keyForPerson)/,
    pattern:
      / listUsers\(root\) users\[\]\.(?:creatorId: "(\S+@\S+)" → "\1"|name: "step\d+" → "step\d+"|pending: true → undefined)$/i,
    diverges: true,
  },
  {
    conflict: {
      kept: '0.7.0',
      difference: 'The ID that 0.7 derived from an address names its first person, as a former ID.',
    },
    releases: ['0.8.0'],
    changelog: 'In a new cluster, invited people own the links of an export from 0.7.',
    example: 'invite; singleSignOn verified=unknown; merge',
    pattern: /\b(?:formerIds|formerCreatorIds|creatorIds)\.length: .*\(more\)$/,
  },
  {
    conflict: { kept: '0.7.0', difference: 'A ban of a person covers the ID that 0.7 derived from their address.' },
    releases: ['0.8.0'],
    changelog: 'In a new cluster, invited people own the links of an export from 0.7.',
    example: 'invite; singleSignOn verified=unknown; merge; banPerson by=person',
    after: /merge.*banPerson|banPerson.*merge/,
    pattern: /\b(?:values|alsoBanned|bans)\.length: .*\(more\)$/,
  },
  {
    wrong: 'A key or ban for a person:ADDRESS that several people have was confirmed, but applied to nobody.',
    releases: ['0.8.0'],
    changelog: 'for a `person:ADDRESS` that several people have fails with 409',
    example: 'invite; singleSignOn verified=unknown; nameSeveralPeople',
    pattern: /^nameSeveralPeople: (?:createApiKey|putBan)\(root\) status: 20[01] → 409$/,
    diverges: true,
  },
  {
    wrong:
      'A key for person:… did not belong to that person, so it kept its access after their demotion or offboarding.',
    releases: ['0.8.0'],
    changelog: "A key for `person:…` is now limited when that person's role changes, and offboarding revokes it.",
    example: 'invite; keyForPerson by=person',
    pattern: /^keyForPerson: listUsers\(root\) users\[\]\.addressKeys\.length: .*\(more\)$/,
    diverges: true,
  },
  {
    wrong: 'The lists of remaining access omitted service keys, and what a person had set up with them.',
    releases: ['0.8.0'],
    changelog: 'offboarding also name the service keys that the person created or that have their ID',
    example: 'invite role=admin; singleSignOn role=admin verified=unknown; serviceKey; changeRole role=viewer',
    after: /serviceKey|keyForPerson|detachKey|application=yes/,
    pattern:
      /(?:\bremainingAccess|[iI]ntegrations.*\b(?:serviceKeys|sharedReports|invitedUsers|webhooks))\.length: .*\(more\)$/,
  },
  {
    wrong: 'A transfer of all links of a person reported success, but left those of their other creator IDs behind.',
    releases: ['0.8.0'],
    changelog: 'a transfer of all their links includes those of all their IDs',
    example: 'invite; addressKey; createLink as=ann-held-key; transferAll by=person',
    after: /addressKey|merge/,
    pattern:
      /^transferAll: shortlink link transfer\(root\) (?:status: (?:2 → [01]|0 → 1)|transferred: \d+ → [1-9]|(?:blocked|removed)\.length: .*\(more\))/,
    diverges: true,
  },
  {
    wrong: 'A transfer from an address also moved the links of its former holder.',
    releases: ['0.8.0'],
    changelog: '`link transfer --from` and `ban add` no longer affect the predecessor',
    example:
      'addressKey; importForPerson; singleSignOn; singleSignOn address=new; passAddressOn; singleSignOn who=newann; transferAll who=newann byAddress=yes',
    after: /passAddressOn.* byAddress=yes[^;]*$/,
    pattern: /^transferAll: shortlink link transfer\(root\) (?:transferred:|(?:blocked|removed)\.length: .*\(fewer\))/,
    diverges: true,
  },
  {
    wrong: 'A person whose only key had been revoked lost their links at their first verified sign-in.',
    releases: ['0.8.0'],
    changelog: 'A person keeps their links at their first verified single sign-on',
    example: 'addressKey; revokeKey; singleSignOn',
    after: /addressKey.*(?:revokeKey|expireKey).*singleSignOn(?![^;]* verified=)[^;]*$/,
    pattern: /^singleSignOn: getSession\(.*\) (?:userId|creatorId|userCreatorId):/,
    diverges: true,
  },
  {
    wrong: 'The keys of a person from a former provider kept working after the current provider had deactivated them.',
    releases: ['0.8.0'],
    changelog: 'It now also revokes the keys from before a change of identity provider',
    example: 'singleSignOn; addressKey; changeProvider; deactivate',
    after: /changeProvider.*deactivate[^;]*$/,
    pattern:
      /^deactivate: (?:getSession\(.*held-key\+*\) status: 200 → 401|listUsers\(root\) users\[\]\.(?:addressKeys|keyIdsAboveRole)\.length: .*\(fewer\))/,
    diverges: true,
  },
  {
    wrong: 'A deactivation did not match a person from a former provider, so it left their personal keys.',
    releases: ['0.8.0'],
    changelog: 'It now also revokes the keys from before a change of identity provider',
    example: 'singleSignOn; personalKey; changeProvider; deactivate',
    after: /changeProvider.*deactivate/,
    pattern:
      /^reads: (?:listApiKeys\(.*\) apiKeys\.length: .*\(fewer\)|getApiKey\(.*personal-key\+*\) status: 200 → 404|listEvents\(.*\) events\[\]\.details\.matchedUsers: 0 → 1)$/,
  },
  {
    wrong: 'Offboarding an account left the same person’s entry from a former provider enabled, with its keys.',
    releases: ['0.8.0'],
    changelog: 'It now also revokes the keys from before a change of identity provider',
    example: 'singleSignOn; changeProvider; singleSignOn; disable who=ann+',
    after: /changeProvider.*singleSignOn/,
    pattern:
      /^(?:disable|deleteUser): .*(?:users\[\]\.disabled: false → true|remainingAccess\b.*(?:→ undefined|\(fewer\))|(?:revokedKeys|addressKeys|alsoDisabledIds)\.length: .*\(more\))$/,
    diverges: true,
  },
  {
    wrong: 'Adopting the links of a deleted or renamed person gave that person’s keys to their successor.',
    releases: ['0.8.0'],
    changelog: "a deleted person's keys do not pass to the next holder of the address",
    example: 'invite; createLink as=ann-session; keyForPerson; deleteUser; invite adopt=yes',
    after: /deleteUser|detachKey.*passAddressOn|passAddressOn.*detachKey/,
    pattern: /^(?:invite|reads): .* adopt(?:ed|able)(?:\.keys\.length:|: .*"keys":\[\{.* → undefined)/,
    diverges: true,
  },
  {
    wrong: 'After a reset of clicks, a restore reported success, but undid nothing.',
    releases: ['0.8.0'],
    changelog: 'After a reset of clicks, `link restore` undoes the edit before it.',
    example: 'createLink; editLink; resetClicks; restoreLink',
    after: /resetClicks link=([^ ;]+)[ ;].*restoreLink link=\1(?: [^;]*)?$/,
    pattern: /^restoreLink: (?!(?:restoreLink|shortlink link restore)\S* status:)/,
    diverges: true,
  },
  {
    wrong: 'A host that was dropped from a domain served the links of the default domain that have the same codes.',
    releases: ['0.8.0'],
    changelog: 'a host that is dropped from a domain returns 404',
    example: 'addDomain alias=b.example; createLink domain=a.example; setHosts domain=a.example',
    after: /alias=.*; setHosts[^;]* domain=[^;]*$/,
    pattern: /^setHosts: listDomains\(root\) retiredHosts\.length: .*\(more\)$/,
    diverges: true,
  },
  {
    conflict: { kept: '0.7.0', difference: 'A request that names a retired or former host gets it, with a warning.' },
    releases: ['0.8.0'],
    changelog: 'assigning a retired or former host succeeds with a warning',
    example: 'addDomain; createLink domain=a.example; removeDomain; setHosts alias=a.example',
    after: /(?:removeDomain|renameDomain|changePublicUrl).*;/,
    pattern: /^(?:addDomain|setHosts|renameDomain): .* status: (?:409 → 200|4 → 0)$/,
    diverges: true,
  },
  {
    conflict: { kept: '0.7.0', difference: 'A former host of the default domain is a valid destination.' },
    releases: ['0.8.0'],
    changelog: 'The previous host of `links.publicUrl` is a valid destination.',
    example: 'changePublicUrl; createLink site=go.example',
    after: /(?:changePublicUrl|renameDomain).* site=[^;]*$/,
    pattern:
      /status: (?:422 → (?:20[01]|403)|[12] → 0|"invalid" → "\w+")$| (?:createLinks|importLinks)\(.*\) results\[\]\.(?:error|field|reason): .* → undefined$/,
    diverges: true,
  },
  {
    conflict: {
      kept: '0.7.0',
      difference: 'An import updates a link that has another creation time than its row.',
      option: '--keep-edits',
    },
    releases: ['0.8.0'],
    changelog: "`import --on-conflict update` applies another cluster's export to links with other creation times.",
    example: 'createLink; importFromStaging',
    pattern:
      /^importFromStaging: shortlink import\(root\) (?:rows\[\]\.status: "conflict"|conflict: 1 → 0|updated: 0 → 1)/,
    diverges: true,
  },
];

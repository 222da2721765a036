// SPDX-License-Identifier: Apache-2.0
// The differences that release 0.9 introduced in generated histories. The full tier compares the current node with 0.8.
import type { ChangedHistory } from './histories/compare-releases.ts';

export const changedSince08: readonly ChangedHistory[] = [
  {
    wrong: 'The owner of an alias could escape the block of its target by changing the alias.',
    releases: ['0.8.0'],
    changelog: 'While a link is blocked, its aliases cannot be pointed elsewhere',
    example: 'createLink; addAlias; blockLink; editLink link=sale',
    after: /addAlias.*(?:blockLink|banHost|banPerson)/,
    pattern: /^(?:editLink|turnIntoAlias|setOption|stopLink|resumeLink|restoreLink): .* status: (?:\d+ → 403|\d → 1)$/,
    diverges: true,
  },
  {
    wrong: 'The rules of an alias kept redirecting while its target was blocked.',
    releases: ['0.8.0'],
    changelog: 'their own rules, templates and fallback URLs stop',
    example: 'createLink; addAlias; setOption link=sale option=rule; blockLink',
    after: /addAlias.*option=rule.*(?:blockLink|banHost|banPerson)/,
    pattern: / visit\(.*\) (?:location: "\S+\/de\?|status: 302 → 404$)/,
    diverges: true,
  },
  {
    wrong: 'A disabled or blocked link that had expired returned 404 or 410, depending on whether it was cached.',
    releases: ['0.8.0'],
    changelog: 'A disabled or blocked link returns 410 once it has expired',
    after: /(?=.*how=expire.*wait).*(?:stopLink(?![^;]* how=)|blockLink|banHost|banPerson)/,
    pattern: / visit\(.*\) status: 404 → 410$/,
  },
  {
    wrong: 'A request to turn a link into an alias only failed, so no program depends on its effect.',
    releases: ['0.8.0'],
    changelog: 'an existing link can become an alias',
    example: 'createLink; createLink; turnIntoAlias',
    after: /(?:turnIntoAlias|addAlias.*editLink.*restoreLink)[^;]*$/,
    pattern: /^(?:turnIntoAlias|restoreLink): .* status: (?:422 → \d+|2 → \d)$/,
    diverges: true,
  },
  {
    wrong: 'A new key silently shared its links with the key of someone else. The history revokes a key that is named.',
    releases: ['0.8.0'],
    changelog: 'their application keys no longer act as a successor who begins with a key for the same address',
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
    changelog: 'their application keys no longer act as a successor who begins with a key for the same address',
    example: 'invite; addressKey; detachKey; deleteUser; addressKey',
    after: /passAddressOn|deleteUser/,
    pattern: /^addressKey: listUsers\(root\) users\[\]\.creatorId: "\S+@\S+" → undefined$/,
    diverges: true,
  },
  {
    wrong: 'Enabling a person revoked the keys that had been created for their address while they were disabled.',
    releases: ['0.8.0'],
    changelog: 'Enabling a person no longer revokes their address keys',
    example: 'addressKey; changeAddress; passAddressOn; disable who=ann; addressKey who=newann; readmit',
    after: /passAddressOn.*addressKey/,
    pattern: /^readmit: (?:getSession\(.*held-key\+*\) status: 401 → 200|listUsers.*addressKeys\.length: .*\(more\))/,
    diverges: true,
  },
  {
    wrong: 'A key for the former address of a person whom SCIM had renamed was given to that person.',
    releases: ['0.8.0'],
    changelog: 'An address that SCIM has taken from a person no longer selects them',
    example: 'invite; changeAddress; passAddressOn; addressKey who=newann',
    after: /changeAddress.*passAddressOn/,
    pattern:
      /^addressKey: (?:(?:createApiKey|shortlink api-key create)\(root\) id:|.* holderId:|listUsers\(root\) users(?:\.length: .*\(more\)|\[\]\.addressKeys\.length: .*\(fewer\)))/,
    diverges: true,
  },
  {
    wrong:
      'The next person at the former address of someone whom SCIM had renamed could only be invited as that person.',
    releases: ['0.8.0'],
    changelog: 'inviting the address creates a new person',
    example: 'invite; changeAddress; passAddressOn; invite who=newann',
    after: /changeAddress.*passAddressOn/,
    pattern: /^invite: inviteUser\(.*\) status: 409 → 201$/,
    diverges: true,
  },
  {
    wrong: 'The next person at the former address of a renamed account with single sign-on could not be invited.',
    releases: ['0.8.0'],
    changelog: 'inviting the address creates a new person',
    example: 'singleSignOn; changeAddress; passAddressOn; invite who=newann',
    after: /changeAddress.*passAddressOn/,
    pattern: /^invite: inviteUser\(.*\) status: 412 → 201$/,
    diverges: true,
  },
  {
    wrong: 'The former address of someone whom SCIM had renamed still selected them as an owner.',
    releases: ['0.8.0'],
    changelog: 'An address that SCIM has taken from a person no longer selects them',
    example: 'singleSignOn; changeAddress; passAddressOn',
    after: /changeAddress.*passAddressOn/,
    pattern:
      /^reads: resolveOwners\(.*\) owners\[\]\.(?:creatorId: "user:\w+" → "\S+@\S+"|label: .* → undefined|candidates\[\]\.label: .*, unverified\)")$/,
  },
  {
    wrong: 'The candidates for an address omitted the person who has it as a further creator ID.',
    releases: ['0.8.0'],
    changelog: 'for a `person:ADDRESS` that several people have',
    example: 'invite; addressKey; singleSignOn; singleSignOn address=new; passAddressOn; invite who=newann adopt=yes',
    after: /(?:addressKey|merge).*passAddressOn/,
    pattern: /^reads: resolveOwners\(.*\) owners\[\]\.candidates\.length: .*\(more\)$/,
  },
  {
    wrong: 'Offboarding a renamed account also ended the access of the next person at its former address.',
    releases: ['0.8.0'],
    changelog: 'Offboarding someone whom SCIM renamed no longer disables the next person at their former address',
    example: 'singleSignOn verified=unknown; changeAddress; passAddressOn; addressKey who=newann; disable who=ann',
    after: /changeAddress.*passAddressOn.*(?:invite|addressKey) who=new/,
    pattern:
      /^(?:disable|deleteUser|deactivate): .*(?:(?:revokedKeys|alsoDisabledIds)\b.*(?:\(fewer\)|→ undefined)|getSession\(new.*\) status: 401 → 200)$/,
    diverges: true,
  },
  {
    wrong: 'The next person at the former address of someone whom SCIM had renamed and deactivated could not sign in.',
    releases: ['0.8.0'],
    changelog:
      'The next person at the former address of someone whom SCIM renamed, and later deactivated, can sign in.',
    example: 'invite; changeAddress; deactivate; passAddressOn; singleSignOn who=newann',
    after: /changeAddress.*(?:deactivate.*passAddressOn|passAddressOn.*deactivate)/,
    pattern: /^singleSignOn: finishSignIn\(anonymous\) status: 403 → 303$/,
    diverges: true,
  },
  {
    wrong:
      'A further key could replace its holder’s name and owner ID, at random among equal roles, so they lost their links.',
    releases: ['0.8.0'],
    changelog: 'A further key with another spelling of their address does not change their owner ID.',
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
    wrong: 'A key, team or ban for a person:ADDRESS that several people have was accepted, but applied to nobody.',
    releases: ['0.8.0'],
    changelog: 'for a `person:ADDRESS` that several people have fails with 409',
    example: 'invite; singleSignOn verified=unknown; nameSeveralPeople',
    pattern: /^nameSeveralPeople: (?:createApiKey|setTeam|putBan)\(root\) status: 20[01] → 409$/,
    diverges: true,
  },
  {
    wrong:
      'A key for person:… did not belong to that person, so it kept its access after their demotion or offboarding.',
    releases: ['0.8.0'],
    changelog: "A key for `person:…` follows that person's role, and offboarding revokes it.",
    example: 'invite; keyForPerson by=person',
    pattern: /^keyForPerson: listUsers\(root\) users\[\]\.addressKeys\.length: .*\(more\)$/,
    diverges: true,
  },
  {
    wrong: 'The lists of remaining access omitted service keys, and what a person had set up with them.',
    releases: ['0.8.0'],
    changelog: 'Role changes, team removals, bans and offboarding name the service keys',
    example: 'invite role=admin; singleSignOn role=admin verified=unknown; serviceKey; changeRole role=viewer',
    pattern:
      /(?:\bremainingAccess|[iI]ntegrations.*\b(?:serviceKeys|sharedReports|invitedUsers|webhooks))\.length: .*\(more\)$/,
  },
  {
    wrong: 'A transfer of all links of a person left those of their other creator IDs behind.',
    releases: ['0.8.0'],
    changelog: '`link transfer --from`',
    example: 'invite; addressKey; createLink as=ann-held-key; transferAll by=person',
    after: /addressKey|merge/,
    pattern:
      /^transferAll: shortlink link transfer\(root\) (?:status: (?:2 → [01]|0 → 1)|transferred: \d+ → [1-9]|(?:blocked|removed)\.length: .*\(more\))/,
    diverges: true,
  },
  {
    wrong: 'A transfer from an address also moved the links of its former holder.',
    releases: ['0.8.0'],
    changelog: '`link transfer --from` and `ban add` no longer affect someone who had the address earlier.',
    example:
      'addressKey; importForPerson; singleSignOn; singleSignOn address=new; passAddressOn; singleSignOn who=newann; transferAll who=newann byAddress=yes',
    after: /passAddressOn.* byAddress=yes[^;]*$/,
    pattern: /^transferAll: shortlink link transfer\(root\) (?:transferred:|(?:blocked|removed)\.length: .*\(fewer\))/,
    diverges: true,
  },
  {
    wrong:
      'A verified sign-in created a second, empty entry after SCIM had renamed the person, or their only key was revoked.',
    releases: ['0.8.0'],
    changelog: 'keeps their links at their first verified single sign-on',
    example: 'invite; changeAddress; singleSignOn',
    after: /changeAddress|revokeKey|expireKey/,
    pattern: /^singleSignOn: getSession\(.*\) (?:userId|creatorId|userCreatorId):/,
    diverges: true,
  },
  {
    wrong: 'The keys of a person from a former provider kept working after the current provider had deactivated them.',
    releases: ['0.8.0'],
    changelog:
      "After a change of provider, deactivating the new account revokes the keys of the person's former entry.",
    example: 'singleSignOn; addressKey; changeProvider; deactivate',
    after: /changeProvider/,
    pattern:
      /^deactivate: (?:getSession\(.*held-key\+*\) status: 200 → 401|listUsers\(root\) users\[\]\.(?:addressKeys|keyIdsAboveRole)\.length: .*\(fewer\))/,
    diverges: true,
  },
  {
    wrong: 'A deactivation did not match a person from a former provider, so it left their personal keys.',
    releases: ['0.8.0'],
    changelog:
      "After a change of provider, deactivating the new account revokes the keys of the person's former entry.",
    example: 'singleSignOn; personalKey; changeProvider; deactivate',
    after: /changeProvider.*deactivate/,
    pattern:
      /^reads: (?:listApiKeys\(.*\) apiKeys\.length: .*\(fewer\)|getApiKey\(.*personal-key\+*\) status: 200 → 404|listEvents\(.*\) events\[\]\.details\.matchedUsers: 0 → 1)$/,
  },
  {
    wrong: 'Offboarding an account left the same person’s entry from a former provider enabled, with its keys.',
    releases: ['0.8.0'],
    changelog:
      "After a change of provider, deactivating the new account revokes the keys of the person's former entry.",
    example: 'singleSignOn; changeProvider; singleSignOn; disable who=ann+',
    after: /changeProvider.*singleSignOn/,
    pattern:
      /^(?:disable|deleteUser): .*(?:users\[\]\.disabled: false → true|remainingAccess\b.*(?:→ undefined|\(fewer\))|(?:revokedKeys|addressKeys|alsoDisabledIds)\.length: .*\(more\))$/,
    diverges: true,
  },
  {
    wrong: 'Adopting the links of a deleted or renamed person gave that person’s keys to their successor.',
    releases: ['0.8.0'],
    changelog: "A deleted person's keys no longer pass to a successor",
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
    after: /alias=.*;/,
    pattern: /^setHosts: listDomains\(root\) retiredHosts\.length: .*\(more\)$/,
    diverges: true,
  },
  {
    wrong: 'A host that was dropped from the default domain lost its certificate, so its printed links failed.',
    releases: ['0.8.0'],
    changelog: 'a host that is dropped from a domain returns 404',
    example: 'setHosts alias=b.example; createLink; setHosts',
    after: /setHosts alias=.*; setHosts(?! domain=)[^;]*$/,
    pattern: /^setHosts: .*\bformerHosts\.length: .*\(more\)$/,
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

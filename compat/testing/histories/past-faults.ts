// SPDX-License-Identifier: Apache-2.0
// Histories that broke a guarantee in an earlier release. They must pass now.

export interface Fault {
  readonly name: string;
  /** A short history with the fault. */
  readonly history: string;
  readonly violation: RegExp;
  /** With this seed, the generator finds the fault when it draws from the kinds of steps in `history`. */
  readonly likelySeed: number;
}

export const faultsOf08: readonly Fault[] = [
  {
    name: 'a key for a person keeps its role after their demotion',
    history: 'invite role=admin; keyForPerson by=person role=admin; changeRole role=viewer',
    violation: /held-key\+* has permissions that were withdrawn/,
    likelySeed: 2,
  },
  {
    name: 'a key for a person works after SCIM has deactivated them',
    history: 'invite; keyForPerson by=person; deactivate',
    violation: /held-key\+* still works/,
    likelySeed: 3,
  },
  {
    name: 'the key of a deleted person passes to their successor',
    history: 'invite; createLink as=ann-session; keyForPerson; deleteUser; passAddressOn; invite who=newann adopt=yes',
    violation: /key\+* of \w+ owns the links of new/,
    likelySeed: 8,
  },
  {
    name: 'a new provider cannot deactivate the key of a person from the former one',
    history: 'singleSignOn; addressKey; changeProvider; deactivate',
    violation: /held-key\+* still works/,
    likelySeed: 2,
  },
  {
    name: 'a transfer from an address also moves the links of its former holder',
    history:
      'addressKey; importForPerson; singleSignOn; singleSignOn address=new; passAddressOn; singleSignOn who=newann; transferAll who=newann byAddress=yes',
    violation: /has moved to another owner/,
    likelySeed: 71,
  },
  {
    name: 'an alias escapes the block of its target',
    history: 'createLink; addAlias; blockLink; editLink link=sale',
    violation: /has escaped a block/,
    likelySeed: 12,
  },
  {
    name: 'an alias stops silently when its target is deleted',
    history: 'createLink; addAlias; deleteLink',
    violation: /has stopped without notice/,
    likelySeed: 1,
  },
  {
    name: 'a transfer of all links empties a report',
    history: 'invite; createLink as=ann-session; addClicks; shareReport; disable keepReports=yes; transferAll',
    violation: /has lost its links without notice/,
    likelySeed: 3,
  },
  {
    name: 'a domain gains the host to which a link points',
    history: 'createLink; createLink path=sale site=a.example; renameDomain host=a.example',
    violation: /leads to another link/,
    likelySeed: 4,
  },
  {
    name: 'a dropped host serves the links of the default domain',
    history: 'createLink; addDomain alias=www.a.example; createLink domain=a.example; setHosts domain=a.example',
    violation: /https:\/\/([\w.]+)\/(\w+) leads to another link: .*link=\2&/,
    likelySeed: 1,
  },
  {
    name: 'a deletion silently ends a ban',
    history: 'invite; banPerson by=address via=cli; deleteUser; singleSignOn',
    violation: /session\+* ignores a ban/,
    likelySeed: 13,
  },
  {
    name: 'a person loses their links at a single sign-on after their only key was revoked',
    history: 'addressKey; importForPerson; revokeKey; singleSignOn',
    violation: /has lost the link/,
    likelySeed: 23,
  },
  {
    name: 'adding a domain does not mention its www host',
    history: 'addDomain via=cli',
    violation: /serves the default domain without notice/,
    likelySeed: 1,
  },
];

/** The results of release 0.7 that 0.8 changed. Here, `violation` matches a difference. */
export const breaksOf08: readonly Fault[] = [
  {
    name: 'an update with the export of another cluster changes nothing',
    history: 'createLink; importFromStaging',
    violation: /^importFromStaging: exportLinks\(root\) links\[\]\.url:/,
    likelySeed: 1,
  },
  {
    name: 'the host of a removed domain cannot be assigned',
    history: 'addDomain; createLink domain=a.example; removeDomain; setHosts alias=a.example',
    violation: /^(?:addDomain|setHosts): .* status: (?:200 → 409|0 → 4)$/,
    likelySeed: 3,
  },
  { name: 'an invited person gets another ID', history: 'invite', violation: /^invite: .* userId:/, likelySeed: 1 },
];

/** The faults that release 0.8 fixed, and others that need a rare history. */
export const regressions: readonly string[] = [
  'importForPerson; invite',
  'invite; createLink as=ann-session; changeAddress; singleSignOn; merge',
  'addressKey; shareReport; inviteAgain; revokeKey',
  'addressKey; shareReport; singleSignOn; revokeKey',
  'addDomain; createLink domain=a.example; addClicks link=menu@a.example; shareDomain domain=a.example; createLink; addClicks link=menu; renameDomain domain=a.example host=b.example',
  'addDomain; shareDomain domain=a.example; removeDomain; addDomain host=b.example alias=a.example; createLink domain=b.example; addClicks link=menu@b.example',
  'invite; createLink as=ann-session; addClicks; addDomain; shareReport; limitReport domain=a.example; transferAll moveReports=yes',
  'singleSignOn; addressKey; singleSignOn address=new; passAddressOn; addressKey who=newann',
  'addressKey; createLink as=ann-held-key; addressKey role=admin upperCase=yes; singleSignOn',
  'addressKey; importForPerson; addressKey upperCase=yes; revokeKey key=ann-held-key; singleSignOn',
  'addressKey role=viewer; importForPerson; addressKey upperCase=yes; inviteAgain',
  'invite; changeAddress; passAddressOn; disable who=ann; addressKey who=newann; readmit',
  'addressKey; changeAddress; passAddressOn; disable who=ann; addressKey who=newann; readmit',
  'invite; createLink as=ann-session; changeAddress; passAddressOn; invite who=newann; singleSignOn who=newann',
  'addressKey; createLink as=ann-held-key; changeAddress; passAddressOn; invite who=newann adopt=yes; deactivate who=newann',
  'invite; singleSignOn verified=unknown; changeAddress; deactivate; passAddressOn; importForPerson who=newann; addressKey who=newann',
  'singleSignOn; changeAddress; passAddressOn; addressKey who=newann; disable who=ann',
  'singleSignOn; changeProvider; changeAddress; passAddressOn; invite who=newann; disable who=ann',
  'invite; singleSignOn verified=unknown; changeAddress; disable who=ann+',
  'importForPerson; invite adopt=yes',
  'singleSignOn; addressKey; changeAddress; changeProvider; deactivate',
  'singleSignOn; addressKey; personalKey; deactivate; changeProvider; singleSignOn',
  'invite; personalKey; singleSignOn verified=unknown; changeAddress; deactivate',
  'createLink; addAlias; setOption option=maxVisits; editLink',
  'createLink; addAlias; deleteLink link=menu in=transaction via=cli',
  'createLink; addAlias; setOption link=sale option=rule; deleteLink link=menu',
  'createLink; addAlias; setOption link=sale option=rule; setOption link=menu option=password',
  'invite role=admin; singleSignOn role=admin verified=unknown; changeRole role=viewer',
  'invite; personalKey; singleSignOn verified=unknown; disable who=ann+',
  'singleSignOn verified=unknown; addressKey; keyForPerson who=ann+; disable who=ann',
  'singleSignOn verified=unknown; addressKey; keyForPerson who=ann+; deactivate who=ann',
  'singleSignOn verified=unknown; addressKey; keyForPerson who=ann+; deleteUser who=ann',
  'invite; singleSignOn verified=unknown; disable who=ann',
  'invite; singleSignOn verified=unknown; joinTeam who=ann; joinTeam who=ann+; leaveTeam',
  'invite; singleSignOn verified=unknown; banPerson',
  'invite; addressKey; singleSignOn verified=unknown; deactivate',
  'addressKey role=admin; addressKey role=viewer; changeRole role=member',
  'singleSignOn; personalKey; shareReport; deleteUser; singleSignOn',
  'invite; joinTeam; createLink as=ann-session; deleteUser; passAddressOn; invite who=newann',
  'invite role=admin; serviceKey; changeRole role=viewer',
  'invite; singleSignOn verified=unknown; createLink as=ann-session+; addDomain; restrictDomain who=ann+; banHost host=moved.example; merge',
  'createLink; addDomain; changePublicUrl host=a.example',
  'createLink; changePublicUrl host=a.example; addDomain host=go.example; createLink domain=go.example',
  'createLink; addDomain; createLink domain=a.example; removeDomain; addDomain host=b.example alias=a.example; createLink domain=b.example',
  'createLink path=007; addAlias path=7; exportFile; saveInSpreadsheet; renameDomain; importFile keepEdits=yes',
  'createLink; addDomain; createLink domain=a.example; changePublicUrl underPath=yes; exportFile; importFile; removeDomain',
  'createLink path=007; createLink path=7; exportFile; saveInSpreadsheet; importFile',
  'addDomain; createLink domain=a.example; exportFile; createLink; removeDomain; releaseHost host=a.example; importFile',
  'invite; singleSignOn verified=false; addressKey; shareReport as=ann-held-key; merge; revokeKey key=ann-held-key',
  'singleSignOn verified=unknown; addressKey; disable who=ann; deleteUser who=ann; passAddressOn; invite who=newann',
];

// SPDX-License-Identifier: Apache-2.0
// Histories that broke a guarantee at some time, most of which the generator rarely produces.

/** Rejecting the last step of these histories can be the fix. */
export const riskyHistories: readonly string[] = [
  'invite role=admin; keyForPerson by=person role=admin; changeRole role=viewer',
  'invite; keyForPerson by=person; deactivate',
  'invite; createLink as=ann-session; keyForPerson; deleteUser; passAddressOn; invite who=newann adopt=yes',
  'singleSignOn; keyForPerson by=address; changeProvider; deactivate',
  'createLink; addAlias; blockLink; editLink link=sale',
  'createLink; addAlias; deleteLink',
  'invite; createLink as=ann-session; addClicks; shareReport; disable keepReports=yes; transferAll',
  'createLink; createLink path=sale site=a.example; renameDomain host=a.example',
  'createLink; addDomain alias=www.a.example; createLink domain=a.example; setHosts domain=a.example',
  'invite; banPerson by=address via=cli; deleteUser; singleSignOn',
  'singleSignOn; disable; changeProvider; singleSignOn',
  'singleSignOn verified=unknown; changeProvider; disable; singleSignOn',
  'addDomain via=cli',
  'createLink; exportFile; deleteLink; importFile byDefault=yes; exportFile; editLink; importFile keepEdits=yes byDefault=yes',
  'addDomain; createLink domain=a.example; exportFile; createLink; removeDomain; releaseHost host=a.example; importFile',
];

/** Every step of these histories must be accepted. */
export const regressions: readonly string[] = [
  'importForPerson; invite',
  'invite role=admin; keyForPerson role=admin; changeRole role=viewer; changeRole role=admin; disable; readmit',
  'singleSignOn role=admin; keyForPerson by=address role=admin; singleSignOn role=member',
  'invite; keyForPerson; createLink as=ann-held-key; joinTeam; detachKey; deleteUser',
  'addDomain; createLink domain=a.example; addClicks link=menu@a.example; shareDomain domain=a.example; createLink; addClicks link=menu; renameDomain domain=a.example host=b.example',
  'addDomain; shareDomain domain=a.example; removeDomain; addDomain host=b.example alias=a.example; createLink domain=b.example; addClicks link=menu@b.example',
  'invite; createLink as=ann-session; addClicks; addDomain; shareReport; limitReport domain=a.example; transferAll moveReports=yes',
  'singleSignOn; changeProvider; changeAddress; passAddressOn; invite who=newann; disable who=ann',
  'singleSignOn; changeProvider; changeAddress; singleSignOn; disable who=ann',
  'singleSignOn; banPerson; changeProvider; singleSignOn',
  'invite; banPerson; singleSignOn verified=unknown',
  'invite; singleSignOn verified=false; changeProvider; merge who=ann+; addDevice',
  'importForPerson; invite adopt=yes',
  'singleSignOn; keyForPerson by=address; changeAddress; changeProvider; deactivate',
  'singleSignOn; keyForPerson by=address; personalKey; deactivate; changeProvider; singleSignOn',
  'createLink; addAlias; setOption option=maxVisits; editLink',
  'createLink; addAlias; deleteLink link=menu in=transaction via=cli',
  'createLink; addAlias; setOption link=sale option=rule; deleteLink link=menu',
  'createLink; addAlias; setOption link=sale option=rule; setOption link=menu option=password',
  'invite role=admin; singleSignOn role=admin verified=unknown; changeRole role=viewer',
  'invite; personalKey; singleSignOn verified=unknown; disable who=ann+',
  'invite; singleSignOn verified=unknown; disable who=ann',
  'invite; singleSignOn verified=unknown; joinTeam who=ann; joinTeam who=ann+; leaveTeam',
  'invite; singleSignOn verified=unknown; banPerson',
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
];

/** These create keys for an address without a person, so they run only before an upgrade. */
export const formerHistories: readonly string[] = [
  'addressKey; importForPerson; revokeKey; singleSignOn',
  'addressKey; shareReport; inviteAgain; revokeKey',
  'addressKey; shareReport; singleSignOn; revokeKey',
  'addressKey; createLink as=ann-held-key; addressKey role=admin upperCase=yes; singleSignOn',
  'addressKey; importForPerson; addressKey upperCase=yes; revokeKey key=ann-held-key; singleSignOn',
  'addressKey role=viewer; importForPerson; addressKey upperCase=yes; inviteAgain',
  'singleSignOn verified=unknown; addressKey; keyForPerson who=ann+; disable who=ann',
  'singleSignOn verified=unknown; addressKey; keyForPerson who=ann+; deactivate who=ann',
  'singleSignOn verified=unknown; addressKey; keyForPerson who=ann+; deleteUser who=ann',
  'invite; addressKey; singleSignOn verified=unknown; deactivate',
  'addressKey role=admin; addressKey role=viewer; changeRole role=member',
];

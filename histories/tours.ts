// SPDX-License-Identifier: Apache-2.0
// Histories in which every request is accepted, and which together use every operation and command that needs a step.
import { defined } from '@shortlink/common/assert.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import { linesOf, stepOf } from './history.ts';
import { steps } from './steps/all.ts';
import { isOffered } from './turn.ts';

/** A step with `via=*` runs once through the API and once through the CLI. */
const templates = {
  links: `
    createLink; checkDestinations; editLink via=*; createLink path=sale via=*; createLink path=7 via=createLinks
    createLink path=1000 in=transaction via=*; addAlias link=sale path=007 via=*; setOption link=sale via=*
    addClicks; resetClicks via=*; replace; undoReplace; exportFile; saveInSpreadsheet; importFile keepEdits=yes
    blockLink via=*; unblockLink via=*; banHost via=*; liftBan via=*; transferLink via=*
    deleteLink via=*; restoreLink via=*; purgeLink link=7 via=*; stopLink link=1000 how=expire; wait; resumeLink
    addDomain via=*; createLink domain=a.example; setHosts domain=a.example alias=c.example via=*
    shareDomain domain=a.example via=*; limitReport lift=yes via=*; limitReport domain=a.example via=*
    customizeDomain via=*; renameDomain domain=a.example host=b.example via=*; removeDomain via=*
    releaseHost host=b.example via=*; addDomain; changePreset; changePreset via=deleteUtmPreset
    changePreset via=setQrDesign; createWebhook via=*; changeWebhook via=*; changeWebhook action=pause via=*
    changeWebhook action=resume via=*; changeWebhook action=rotate via=*; changeWebhook action=test via=*
    changeWebhook action=delete via=*; createWebhook; addClicks; changePreset; banHost host=moved.example
    reportDeadLink; reportDeadLink link=sale; dismiss via=*; dismissMisprint via=*`,
  ids: `
    createWithId via=*; repeatCreate via=*; createLink path=sale; changeId link=sale id=order-A via=*
    deleteLink link=menu; createWithId path=7 in=transaction via=*; changeId link=7 id=none via=*
    restoreLink link=menu; addAlias link=sale path=007; purgeOwn link=sale dryRun=yes via=*; purgeOwn link=sale via=*
    purgeOwn link=menu by=tag via=*`,
  moves: `
    createWithId; createLink path=sale; addAlias link=sale path=007; catchUp link=menu by=id change=recreate overwrite=yes
    catchUp link=menu by=id change=expire; catchUp link=sale change=recreate overwrite=yes; catchUp link=sale
    restoreLink link=sale; catchUp link=menu by=id`,
  erasure: `
    createWithId; createLink path=sale; createLink path=7; addClicks link=sale; deleteLink link=7
    purgeOfAllOwners link=menu via=*; eraseOwner link=sale dryRun=yes via=*; eraseOwner link=sale via=*`,
  repeats: `
    createWithId; varyCreate via=*; varyCreate with=otherTag via=*; varyCreate with=card via=*
    varyCreate with=password via=*; stopLink how=expire; wait; varyCreate via=*
    createLink path=sale; limitVisits link=sale undo=yes via=*; limitVisits link=sale via=*`,
  access: `
    invite role=admin; personalKey; serviceKey application=yes; createWebhook as=ann-session; editAddress via=*
    changeRole; takeOverIntegration of=ann-service-key via=*; takeOverIntegration of=ann-webhook via=*
    singleSignOn; leaveGroup; singleSignOn; leaveGroup how=PUT; singleSignOn; leaveGroup how=DELETE`,
  support: `
    createLink; explainUrl via=*; explainUrl pasted=inBrackets via=*; interruptBan; explainUrl via=*; liftBan
    limitVisits; explainUrl via=*; deleteLink; explainUrl via=*`,
  teams: `
    createLink; createLink path=sale; invite role=editor; joinTeam via=*; transferLink link=sale via=*; exportForTeam
    banPerson by=address via=*; liftBan via=*`,
  people: `
    invite via=*; importForPerson; addClicks; changeRole role=editor via=*; joinTeam via=*; leaveTeam via=*
    deleteTeam via=*; setTeam via=*; personalKey; keySession; signedToken; revokeToken
    shareReport as=ann-personal-key via=*; takeOverReport via=*; revokeReport via=*
    revokeOwnKey as=ann-personal-key via=*; signOut; inviteAgain; signOut how=byId; inviteAgain; addDevice
    signOut how=everywhere; inviteAgain; signOutUser via=*; inviteAgain; keyForPerson by=person role=editor via=*; limitKey via=*
    expireKey via=*; keyForPerson by=person role=editor; revokeKey via=*; singleSignOn verified=unknown; merge via=*; banPerson via=*
    liftBan; transferAll; disable via=*; readmit cli=yes; deactivate; readmit; deleteUser via=*; passAddressOn
    invite who=joann; personalKey; shareReport; signedToken; inviteAgain then=keep; singleSignOn who=newann
    keyForPerson who=joann by=address; detachKey via=*`,
};

export const tours = Object.entries(templates).flatMap(([subject, template]) => {
  const text = linesOf(template).join('; ');
  return [
    { name: `${subject} through the API`, text: text.replaceAll(' via=*', '') },
    { name: `${subject} through the CLI`, text: text.replaceAll('via=*', 'via=cli') },
  ];
});

/** The tours that the last release can take too. */
export const releasedTours = tours.filter(({ text }) =>
  linesOf(text).every((line) => isOffered(defined(steps[stepOf(line)], line), minimumLevel)),
);

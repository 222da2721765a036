// SPDX-License-Identifier: Apache-2.0
// Tracks who is signed in.
import { ShortlinkError } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { api, apiFor, hasStatus } from './api.ts';
import { recall, remember } from './storage.ts';
import { Store } from './store.ts';
import { allLinks, choices, recallTeam, rememberTeam, selectableTeams, team } from './team.ts';

interface SessionState {
  readonly status: 'loading' | 'failed' | 'signedOut' | 'signedIn';
  /** Kept when the session expires, so that the same user can continue with unsaved work. */
  readonly user?: Api.Session | undefined;
  readonly error?: unknown;
  /** Undefined until the console has loaded. */
  readonly methods?: Api.SignInMethods;
}

const teamsTimeoutMs = 5000;

/** The user's own creator ID, which the session does not report while a team is selected. */
let memberId: string | undefined;

export const session = new Store<SessionState>({ status: 'loading' });

/** Says what an administrator has changed about the user while the console was open, until they dismiss it. */
export const accessNotice = new Store<string | undefined>(undefined);

/** The provider keeps its own session, with which anyone at this browser could sign in again without a password. A sign-out is therefore remembered until the next single sign-on. */
export function hasSignedOut(): boolean {
  return recall('signedOut') === 'true';
}

export async function loadSession(): Promise<void> {
  session.set({ status: 'loading' });
  // The request for the session reports an outage.
  const request = api.getSignInMethods().catch(() => ({}));
  try {
    const user = await startingUser();
    if (user.userId !== undefined) remember('signedOut', '');
    session.set({ status: 'signedIn', user, methods: await request });
  } catch (error) {
    session.set({ status: hasStatus(error, 401) ? 'signedOut' : 'failed', error, methods: await request });
  }
}

export async function signIn(token: string): Promise<void> {
  await api.createSession({ body: { token } });
  continueAs(await startingUser());
}

/** Lets this page, and no other, repeat an acceptance whose response was lost. */
const retryKey = crypto.getRandomValues(new Uint32Array(8)).join('-');

export async function acceptInvitation(token: string): Promise<void> {
  await apiFor(undefined).acceptInvitation({ body: { token, retryKey } });
}

/** Replaces the session of an invited person with a new one, by adding this browser as a device. */
export async function renewSession(): Promise<void> {
  await acceptInvitation((await api.addDevice()).token);
  continueAs(await currentUser());
}

/** Selects the remembered choice, or else the user's only team, or else All links. A session that had expired keeps its selection. */
async function startingUser(): Promise<Api.Session> {
  if (session.value.user !== undefined) return currentUser();
  const user = await apiFor(undefined).getSession();
  memberId = user.authentication ? user.creatorId : undefined;
  team.set(memberId === undefined ? undefined : await startingTeam(memberId));
  allLinks.set(team.value === undefined && (memberId === undefined || recallTeam(memberId) !== choices.personal));
  if (memberId !== undefined && (team.value ?? recallTeam(memberId)) !== undefined) rememberTeam(memberId, 'tab');
  return team.value === undefined ? user : currentUser();
}

async function startingTeam(id: string): Promise<string | undefined> {
  const remembered = recallTeam(id);
  if (remembered === choices.personal || remembered === choices.allLinks) return undefined;
  try {
    const names = selectableTeams(
      await apiFor(undefined).listTeams({}, { signal: AbortSignal.timeout(teamsTimeoutMs) }),
    );
    return names.length === 1 ? names[0] : names.find((name) => name === remembered);
  } catch {
    // The console must also open during an outage, to show the cluster screen.
    return remembered;
  }
}

/** Deselects a team that the user no longer belongs to. */
async function currentUser(): Promise<Api.Session> {
  return api.getSession().catch(async (error: unknown) => {
    if (!isTeamDenied(error)) throw error;
    announceRemoval();
    team.set(undefined);
    return api.getSession();
  });
}

/** Applies a change of the user's role, which the node has already applied to their requests. */
export async function followRole(options: { signal: AbortSignal }): Promise<void> {
  const current = await api.getSession({}, options);
  const { user } = session.value;
  if (user === undefined || user.role === current.role) return;
  // The user may have switched teams meanwhile, or someone else may have signed in with another tab.
  if (user.userId !== current.userId || user.creatorId !== current.creatorId) return;
  if (user.userId === undefined && user.name !== current.name) return;
  session.set({ ...session.value, user: current });
  accessNotice.set(`Your role has changed from ${user.role} to ${current.role}.`);
}

/** If this fails, the team stays selected, and the next denied request tries again. */
function leaveTeam(): void {
  announceRemoval();
  actFor(undefined).catch(() => undefined);
}

/** Of several denied requests, only the first finds the team still selected. */
function announceRemoval(): void {
  if (team.value === undefined) return;
  accessNotice.set(`You are no longer a member of the team “${team.value}”. New links now belong to you instead.`);
}

function isTeamDenied(error: unknown): boolean {
  return error instanceof ShortlinkError && error.status === 403 && error.field === 'team';
}

/** Acts for a team from now on, or for the user themselves. */
export async function selectTeam(name: string | undefined, isAllLinks = false): Promise<void> {
  accessNotice.set(undefined);
  await actFor(name);
  allLinks.set(isAllLinks);
  if (memberId !== undefined) rememberTeam(memberId, 'browser');
}

async function actFor(name: string | undefined): Promise<void> {
  const previous = team.value;
  team.set(name);
  try {
    const user = await currentUser();
    session.set({ ...session.value, user });
  } catch (error) {
    team.set(previous);
    throw error;
  }
}

/** Continues with a session that was started in another tab, if there is one. */
export function resumeSession(): void {
  startingUser().then(continueAs, () => undefined);
}

function continueAs(user: Api.Session): void {
  const previous = session.value.user ?? user;
  const isSameUser = (['name', 'userId', 'role', 'creatorId'] as const).every(
    (field) => previous[field] === user[field],
  );
  if (isSameUser) session.set({ ...session.value, status: 'signedIn', user });
  // Reloading discards everything that the previous user loaded or typed.
  else location.reload();
}

export async function signOut(): Promise<void> {
  await api.deleteSession();
  if (session.value.user?.userId !== undefined) remember('signedOut', 'true');
  team.set(undefined);
  session.set({ status: 'signedOut' });
  history.replaceState(null, '', '#/');
  location.reload();
}

/** Shows the sign-in page if a request failed because the session expired or was revoked, and leaves a denied team. */
export function detectSignOut(error: unknown): void {
  if (isTeamDenied(error)) leaveTeam();
  if (hasStatus(error, 401)) session.set({ ...session.value, status: 'signedOut', error });
}

/** Only decides which controls are shown. The server enforces permissions. */
export function canEdit(): boolean {
  const role = session.value.user?.role;
  return role !== 'viewer' && role !== 'auditor';
}

/** Auditors see the screens of people, teams and keys without their controls. */
export function canAdminister(): boolean {
  return session.value.user?.role === 'admin';
}

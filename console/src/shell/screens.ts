// SPDX-License-Identifier: Apache-2.0
// The screens of the console, in the order of the navigation. `pages.ts` and the browser's smoke test are keyed by this
// table, so a screen cannot be added without a component and a test.
import type { Api } from '@shortlink/client';

const anyone = (): boolean => true;
const isAdmin = (user: Api.Session): boolean => user.role === 'admin';
const mayAudit = (user: Api.Session): boolean => isAdmin(user) || user.role === 'auditor';
const seesDomains = (user: Api.Session): boolean => mayAudit(user) || user.role === 'editor';
const isPerson = (user: Api.Session): boolean => user.userId !== undefined;
const hasDevices = (user: Api.Session): boolean => user.method !== undefined;
const seesCluster = (user: Api.Session): boolean => mayAudit(user) || user.scope !== undefined;

/**
 * `place` is where a screen is offered:
 * - `main`, `secondary` and `administration` are the sections of the navigation;
 * - the `system` screens are the tabs of one entry under Administration;
 * - the `account` screens are in the account menu.
 */
export const screens = [
  { path: '/', label: 'Links', icon: 'link', place: 'main', isAllowed: anyone },
  { path: '/overview', label: 'Analytics', icon: 'chart', place: 'main', isAllowed: anyone },
  { path: '/transfer', label: 'Import and export', icon: 'upload', place: 'secondary', isAllowed: anyone },
  { path: '/trash', label: 'Trash', icon: 'trash', place: 'secondary', isAllowed: anyone },
  { path: '/people', label: 'People', icon: 'person', place: 'administration', isAllowed: mayAudit },
  { path: '/teams', label: 'Teams', icon: 'team', place: 'administration', isAllowed: mayAudit },
  { path: '/domains', label: 'Domains', icon: 'globe', place: 'administration', isAllowed: seesDomains },
  { path: '/audit', label: 'Audit log', icon: 'audit', place: 'administration', isAllowed: mayAudit },
  { path: '/cluster', label: 'Cluster', icon: 'cluster', place: 'system', isAllowed: seesCluster },
  { path: '/api-keys', label: 'API keys', icon: 'key', place: 'system', isAllowed: mayAudit },
  { path: '/webhooks', label: 'Webhooks', icon: 'webhook', place: 'system', isAllowed: isAdmin },
  { path: '/bans', label: 'Bans', icon: 'block', place: 'system', isAllowed: mayAudit },
  { path: '/personal-keys', label: 'Personal keys', icon: 'key', place: 'account', isAllowed: isPerson },
  { path: '/devices', label: 'Devices', icon: 'device', place: 'account', isAllowed: hasDevices },
] as const;

export type Screen = (typeof screens)[number];

export interface NavigationEntry extends Pick<Screen, 'path' | 'icon'> {
  readonly label: string;
  readonly isCurrent: boolean;
}

type Navigation = Readonly<Record<'main' | 'secondary' | 'administration', readonly NavigationEntry[]>>;

export function screensIn(place: Screen['place'], user: Api.Session): readonly Screen[] {
  return screens.filter((screen) => screen.place === place && screen.isAllowed(user));
}

/** Whether a screen is independent of the workspace, which it then says. */
export function coversAllTeams({ place }: Screen): boolean {
  return place === 'administration' || place === 'system';
}

/** Returns the code if the path is that of a link's page. */
export function linkCodeAt(path: string): string | undefined {
  return /^\/links\/(.+)$/.exec(path)?.[1];
}

/** A screen also receives the paths below its own, and a link's page belongs to Links. */
export function screenAt(path: string, user: Api.Session): Screen | undefined {
  const section = linkCodeAt(path) === undefined ? `/${path.split('/')[1]}` : '/';
  return screens.find((screen) => screen.path === section && screen.isAllowed(user));
}

export function navigationOf(user: Api.Session, current: Screen | undefined): Navigation {
  const entriesIn = (place: Screen['place']): NavigationEntry[] =>
    screensIn(place, user).map((screen) => ({ ...screen, isCurrent: screen === current }));
  const administration = entriesIn('administration');
  const [firstTab] = screensIn('system', user);
  if (firstTab !== undefined)
    administration.push({
      path: firstTab.path,
      label: 'System',
      icon: 'cluster',
      isCurrent: current?.place === 'system',
    });
  return { main: entriesIn('main'), secondary: entriesIn('secondary'), administration };
}

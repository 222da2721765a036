// SPDX-License-Identifier: Apache-2.0
// Shows administrators which steps of docs/team-setup.md remain: on Links while the list is empty, and on Cluster.
import { allPeople } from '@shortlink/client/people.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { hasPublicBase } from '../addresses/short-url.ts';
import { GuideLink } from '../setup/guide-link.tsx';
import { api } from '../state/api.ts';
import { nodeSettings } from '../state/node-settings.ts';
import { session } from '../state/session.ts';
import { recall, remember } from '../state/storage.ts';
import { useQuery } from '../state/use-query.ts';
import { plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Disclosure } from '../ui/disclosure.tsx';
import { Icon } from '../ui/icon.tsx';
import { useBackupStatus } from './backups.tsx';

interface Step {
  readonly title: string;
  readonly advice: string;
  /** Undefined while the state is unknown. The step is then not listed. */
  readonly isDone: boolean | undefined;
  /** Its number in the guide. */
  readonly guideStep: number;
  /** The screen for this step, if the console has one. */
  readonly href?: string;
}

export function SetupChecklist({ startsOpen }: { readonly startsOpen: boolean }): VNode | null {
  const [isHidden, setHidden] = useState(recall('setupHidden') === 'true');
  const hide = (): void => {
    remember('setupHidden', 'true');
    setHidden(true);
  };
  return isHidden ? null : <Checklist startsOpen={startsOpen} onHide={hide} />;
}

function Checklist({
  startsOpen,
  onHide,
}: {
  readonly startsOpen: boolean;
  readonly onHide: () => void;
}): VNode | null {
  const { data: backups } = useBackupStatus();
  const hasBackup = backups === undefined ? undefined : backups?.last !== undefined && backups.problem === undefined;
  const { data: hasPeople } = useQuery(
    'people',
    async (options) => session.value.methods?.oidc !== undefined || (await allPeople(api, options)).length > 0,
  );
  const { data: hasLinks } = useQuery('links', async (options) => {
    const { links, complete } = await api.searchLinks({ limit: 1 }, options);
    return links.length === 0 && !complete ? undefined : links.length > 0;
  });
  const steps = stepsOf(hasLinks, hasBackup, hasPeople).filter(({ isDone }) => isDone !== undefined);
  const remaining = steps.filter(({ isDone }) => isDone === false).length;
  if (remaining === 0) return null;
  return (
    <Disclosure
      title={`Set up for a team: ${plural(remaining, 'step')} left`}
      hint={hasPublicBase() ? 'Only administrators see this.' : 'Short URLs have no public address yet.'}
      startsOpen={startsOpen}
    >
      <ol class="setup-steps">
        {steps.map(({ title, advice, isDone, guideStep, href }) => (
          <li key={title}>
            <span
              class={isDone === true ? 'step good' : 'step'}
              role="img"
              aria-label={isDone === true ? 'Done' : 'To do'}
            >
              {isDone === true && <Icon name="check" />}
            </span>
            <div>
              {href === undefined || isDone === true ? title : <a href={href}>{title}</a>}
              {isDone === false && (
                <p class="muted">
                  {advice} <GuideLink step={guideStep}>Read the guide</GuideLink>
                </p>
              )}
            </div>
          </li>
        ))}
      </ol>
      <div class="actions">
        <Button onClick={onHide}>Hide in this browser</Button>
      </div>
    </Disclosure>
  );
}

function stepsOf(
  hasLinks: boolean | undefined,
  hasBackup: boolean | undefined,
  hasPeople: boolean | undefined,
): readonly Step[] {
  return [
    {
      title: 'Choose the host of short URLs',
      advice:
        'Visitors may be unable to open short URLs until you set links.publicUrl, or LINKS_HOST with Docker Compose.',
      isDone: hasPublicBase(),
      guideStep: 3,
    },
    {
      title: 'Add your colleagues',
      advice: 'Invite each person, or turn on single sign-on.',
      isDone: hasPeople,
      guideStep: 2,
      href: '#/people',
    },
    {
      title: 'Add your links',
      advice: 'Load a file from another shortener, or a spreadsheet.',
      isDone: hasLinks,
      guideStep: 4,
      href: '#/transfer',
    },
    {
      title: 'Count clicks by country',
      advice:
        'Set redirect.countryFile to an unpacked database in MMDB format, or redirect.countryHeader and redirect.trustedProxies behind a CDN.',
      isDone: nodeSettings.hasCountryDatabase,
      guideStep: 5,
    },
    {
      title: 'Keep a current backup',
      advice: 'Set objectStore.url and backup.url, then check the status.',
      isDone: hasBackup,
      guideStep: 6,
      href: '#/cluster',
    },
  ];
}

// SPDX-License-Identifier: Apache-2.0
// Shows administrators which steps of docs/team-setup.md remain.
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { hasPublicBase } from '../addresses/short-url.ts';
import { useBackupStatus } from '../cluster/backups.tsx';
import { nodeSettings } from '../state/node-settings.ts';
import { session } from '../state/session.ts';
import { recall, remember } from '../state/storage.ts';
import { plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Disclosure } from '../ui/disclosure.tsx';
import { Icon } from '../ui/icon.tsx';

interface Step {
  readonly title: string;
  readonly advice: string;
  /** Undefined while the state is unknown. The step is then not listed. */
  readonly isDone: boolean | undefined;
  /** The screen for this step, if the console has one. */
  readonly href?: string;
}

export function SetupChecklist({ hasLinks }: { readonly hasLinks: boolean }): VNode | null {
  const [isHidden, setHidden] = useState(recall('setupHidden') === 'true');
  const hide = (): void => {
    remember('setupHidden', 'true');
    setHidden(true);
  };
  return isHidden ? null : <Checklist hasLinks={hasLinks} onHide={hide} />;
}

function Checklist({ hasLinks, onHide }: { readonly hasLinks: boolean; readonly onHide: () => void }): VNode | null {
  const { data: backups } = useBackupStatus();
  const hasBackup = backups === undefined ? undefined : backups?.last !== undefined && backups.problem === undefined;
  const steps = stepsOf(hasLinks, hasBackup).filter(({ isDone }) => isDone !== undefined);
  const remaining = steps.filter(({ isDone }) => isDone === false).length;
  if (remaining === 0) return null;
  return (
    <Disclosure
      key={hasLinks}
      title={`Set up for a team: ${plural(remaining, 'step')} left`}
      hint={hasPublicBase ? 'Only administrators see this.' : 'Short URLs have no public address yet.'}
      startsOpen={!hasLinks}
    >
      <ol class="setup-steps">
        {steps.map(({ title, advice, isDone, href }) => (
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
              {isDone === false && <p class="muted">{advice}</p>}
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

function stepsOf(hasLinks: boolean, hasBackup: boolean | undefined): readonly Step[] {
  return [
    {
      title: 'Choose the host of short URLs',
      advice:
        'Visitors may be unable to open short URLs until you set links.publicUrl, or LINKS_HOST with Docker Compose.',
      isDone: hasPublicBase,
    },
    {
      title: 'Turn on single sign-on',
      advice: 'Set oidc.issuer and the other options for your provider.',
      isDone: session.value.methods?.oidc !== undefined,
    },
    {
      title: 'Add your links',
      advice: 'Load a file from another shortener, or a spreadsheet.',
      isDone: hasLinks,
      href: '#/transfer',
    },
    {
      title: 'Count clicks by country',
      advice: 'Set redirect.countryFile to an unpacked database in MMDB format.',
      isDone: nodeSettings.hasCountryDatabase,
    },
    {
      title: 'Keep a current backup',
      advice: 'Set objectStore.url and backup.url, then check the status.',
      isDone: hasBackup,
      href: '#/cluster',
    },
  ];
}

// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useEffect } from 'preact/hooks';
import { route } from '../state/route.ts';
import { useStore } from '../state/store.ts';
import { Button } from '../ui/button.tsx';
import { Icon } from '../ui/icon.tsx';
import { WithNames } from '../ui/with-names.tsx';
import { jobs, setJob } from './jobs.ts';

/** Shows the progress and the outcome of jobs on every screen. */
export function JobPanel(): VNode {
  const { path } = useStore(route);
  const all = [...useStore(jobs)];
  useEffect(() => {
    // The job's own screen has shown its outcome.
    for (const [id, job] of all) if (job.path === path && job.progress === undefined) setJob(id, undefined);
  });
  return (
    <section class="jobs" aria-label="Background work">
      {all
        .filter(([, job]) => job.path !== path)
        .map(([id, { text, details = [], progress, isError, actions }]) => (
          <div key={id} class="job">
            {progress === undefined && <Icon name={isError ? 'alert' : 'check'} />}
            <div class="grow">
              <p role="status" aria-busy={progress !== undefined}>
                <WithNames text={text} />
              </p>
              {progress !== undefined && <progress aria-label={text} value={progress} />}
            </div>
            {details.length > 0 && (
              <ul class="job-details breakable" aria-label="Problems" tabIndex={0}>
                {details.map((line, i) => (
                  <li key={i}>
                    <WithNames text={line} />
                  </li>
                ))}
              </ul>
            )}
            {actions.map(([label, run]) => (
              <Button key={label} onClick={run}>
                {label}
              </Button>
            ))}
            {progress === undefined && (
              <Button variant="quiet" icon="close" label="Dismiss" onClick={() => setJob(id, undefined)} />
            )}
          </div>
        ))}
    </section>
  );
}

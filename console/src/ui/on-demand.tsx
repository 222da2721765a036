// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { Button } from './button.tsx';
import { Notice, Skeleton } from './states.tsx';

type View<Props> = (props: Props) => VNode | null;

/** Returns a component whose script is downloaded when it is first shown. */
export function onDemand<Props extends object>(load: () => Promise<View<Props>>): (props: Props) => VNode {
  let Component: View<Props> | undefined;
  return function OnDemand(props) {
    const [status, setStatus] = useState<'loaded' | 'failed'>();
    const download = async (): Promise<void> => {
      Component = await load();
      setStatus('loaded');
    };
    useLayoutEffect(() => {
      if (Component === undefined) download().catch(() => setStatus('failed'));
    }, []);
    if (Component !== undefined) return <Component {...props} />;
    if (status !== 'failed') return <Skeleton />;
    // A browser remembers a failed import until the page is reloaded.
    return (
      <Notice tone="bad" action={<Button onClick={() => location.reload()}>Reload</Button>}>
        Could not load this part of the console. The server is unreachable, or has been upgraded.
      </Notice>
    );
  };
}

// SPDX-License-Identifier: Apache-2.0
// The empty, loading and error states that all screens share.
import type { ComponentChildren, VNode } from 'preact';
import { refreshQueries } from '../state/use-query.ts';
import type { Query } from '../state/use-query.ts';
import { errorText } from '../text/error-text.ts';
import { t } from '../text/language.ts';
import { Button } from './button.tsx';
import { Icon } from './icon.tsx';
import type { IconName } from './icon.tsx';
import { WithNames } from './with-names.tsx';

interface EmptyProps {
  readonly icon: IconName;
  readonly title: string;
  readonly action?: VNode;
  readonly children: ComponentChildren;
}

export function Empty({ icon, title, action, children }: EmptyProps): VNode {
  return (
    <div class="empty">
      <Icon name={icon} />
      <h2>{title}</h2>
      <p>{children}</p>
      {action}
    </div>
  );
}

interface NoticeProps {
  readonly tone: 'good' | 'warn' | 'bad';
  readonly action?: ComponentChildren;
  readonly children: ComponentChildren;
}

export function Notice({ tone, action, children }: NoticeProps): VNode {
  return (
    <div class={`notice ${tone}`} role={tone === 'bad' ? 'alert' : 'status'}>
      <Icon name={tone === 'good' ? 'check' : 'alert'} />
      <div class="grow">{children}</div>
      {action}
    </div>
  );
}

export function ErrorNotice({ error }: { readonly error: unknown }): VNode | null {
  return error === undefined ? null : (
    <Notice tone="bad">
      <WithNames text={errorText(error)} />
    </Notice>
  );
}

export function Skeleton(): VNode {
  return (
    <div class="skeleton" role="progressbar" aria-label={t('Loading')}>
      <div />
      <div />
      <div />
    </div>
  );
}

interface LoadedProps<T> {
  readonly query: Query<T>;
  /** Completes "Could not load …". */
  readonly subject: string;
  readonly children: (data: T) => ComponentChildren;
}

/** Renders the data of a query, or its loading or error state. */
export function Loaded<T>({ query: { data, error }, subject, children }: LoadedProps<T>): VNode {
  const retry = <Button onClick={refreshQueries}>{t('Try again')}</Button>;
  if (data === undefined) {
    if (error === undefined) return <Skeleton />;
    return (
      <div role="alert">
        <Empty icon="alert" title={t('Could not load {subject}', { subject })} action={retry}>
          {errorText(error)}
        </Empty>
      </div>
    );
  }
  return (
    <>
      {error !== undefined && (
        <Notice tone="warn" action={retry}>
          {t('Could not refresh {subject}.', { subject })} {errorText(error)}
        </Notice>
      )}
      {children(data)}
    </>
  );
}

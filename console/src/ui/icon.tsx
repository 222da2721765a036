// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';

const paths = {
  alert: 'M12 4 3 20h18zM12 10v4m0 3v.01',
  audit: 'M6 3h12l1 1v16l-1 1H6l-1-1V4zm3 5h6m-6 4h6m-6 4h3',
  back: 'm14 6-6 6 6 6',
  block: 'M3 12a9 9 0 1 0 18 0 9 9 0 1 0-18 0m2.7-6.3 12.6 12.6',
  campaign: 'M4 10v4l1 1h3l10 4V5L8 9H5zm4 5 1 5h3l-1-3.8M21 10v4',
  chart: 'M6 20v-8m6 8V4m6 16V9',
  check: 'm5 12.5 4.5 4.5L19 7',
  clock: 'M3 12a9 9 0 1 0 18 0 9 9 0 1 0-18 0m9-5v5l3 2',
  close: 'm6 6 12 12M18 6 6 18',
  cluster: 'M5 4h14l1 1v4l-1 1H5L4 9V5zm0 10h14l1 1v4l-1 1H5l-1-1v-4zm3-7h.01M8 17h.01',
  copy: 'M11 9h7q2 0 2 2v7q0 2-2 2h-7q-2 0-2-2v-7q0-2 2-2zm-6 6q-1 0-1-2V6q0-2 2-2h7q2 0 2 1',
  device: 'M8 3h8q2 0 2 2v14q0 2-2 2H8q-2 0-2-2V5q0-2 2-2m3 14h2',
  down: 'm7 10 5 5 5-5',
  download: 'M12 4v11m-4-4 4 4 4-4M5 20h14',
  duplicate: 'M10 8h8q2 0 2 2v8q0 2-2 2h-8q-2 0-2-2v-8q0-2 2-2zm4 3.5v5M11.5 14h5M4 15V6q0-2 2-2h9',
  edit: 'm4 20 1-5L16 4l4 4L9 19zm9-13 4 4',
  funnel: 'M4 6h16M7 12h10m-7 6h4',
  globe: 'M3 12a9 9 0 1 0 18 0 9 9 0 1 0-18 0h18M12 3c-5 5-5 13 0 18 5-5 5-13 0-18',
  key: 'M4 16a4 4 0 1 0 8 0 4 4 0 1 0-8 0m7-3 9-9m-3 3 3 3',
  link: 'm9.5 14.5 5-5M11 6.5 12.5 5a4.5 4.5 0 0 1 6.5 6.5L17.5 13M13 17.5 11.5 19A4.5 4.5 0 0 1 5 12.5L6.5 11',
  lock: 'M6 11h12l1 1v7l-1 1H6l-1-1v-7zm2 0V8a4 4 0 0 1 8 0v3',
  more: 'M4 12a1 1 0 1 0 2 0 1 1 0 1 0-2 0m7 0a1 1 0 1 0 2 0 1 1 0 1 0-2 0m7 0a1 1 0 1 0 2 0 1 1 0 1 0-2 0',
  open: 'M7 17 17 7M9 7h8v8',
  options: 'M4 8h8m4 0h4M4 16h4m4 0h8M16 5v6M8 13v6',
  person: 'M8 8a4 4 0 1 0 8 0 4 4 0 1 0-8 0M5 20c1-6.5 13-6.5 14 0',
  plus: 'M12 5v14M5 12h14',
  print: 'M7 8V4h10v4M7 17H4V9l1-1h14l1 1v8h-3M7 14h10v6H7z',
  qr: 'M4 4h6v6H4zm10 0h6v6h-6zM4 14h6v6H4zm10 0h3v3h3v3m-6 0h2m4-6v.01',
  redirect: 'M5 5v6q0 4 4 4h10m-4-4 4 4-4 4',
  search: 'M4 10.5a6.5 6.5 0 1 0 13 0 6.5 6.5 0 1 0-13 0m11.5 5L20 20',
  share: 'M12 14V3M8 7l4-4 4 4M7 11H5v9h14v-9h-2',
  signOut: 'M10 4H5v16h5m1-8h9m-4-4 4 4-4 4',
  tag: 'M4 4h7l9 9-7 7-9-9zm4.5 4.5h.01',
  team: 'M5.5 8.5a3.5 3.5 0 1 0 7 0 3.5 3.5 0 1 0-7 0M3 20c.5-6 11.5-6 12 0m1-15c3.5 1 3.5 6 0 7m2 4q2.5 1 3 4',
  theme: 'M20 14A8 8 0 1 1 10 4a7.2 7.2 0 0 0 10 10z',
  trash: 'M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13m-8 4v5m4-5v5',
  undo: 'M8 5 4 9l4 4M4 9h11a5 5 0 0 1 0 10h-4',
  upload: 'M12 15V4M8 8l4-4 4 4M5 20h14',
  webhook: 'M13 3 5 14h6l-1 7 9-11h-6z',
} as const;

export type IconName = keyof typeof paths;

export function Icon({ name }: { readonly name: IconName }): VNode {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  );
}

// SPDX-License-Identifier: Apache-2.0

/** Mirrors `ConsoleSettings` in the node. */
interface NodeSettings {
  readonly shortUrlBase: string;
  readonly historyDays: number;
  readonly redirectMaxAgeSeconds: number;
  readonly fetchesTitles: boolean;
  readonly hasCountryDatabase: boolean;
  readonly goLinkDomains: readonly string[];
}

const meta = document.querySelector<HTMLMetaElement>('meta[name=settings]');

/** The options that the node writes into the page. */
export const nodeSettings = JSON.parse(decodeURIComponent(meta?.content ?? '')) as NodeSettings;

// SPDX-License-Identifier: Apache-2.0
// Formats counts, sizes and times for display, in the reader's locale.
import { minuteMs } from '@shortlink/common/durations.ts';
import { locale } from './language.ts';

export function formatNumber(value: number): string {
  return value.toLocaleString(locale(), { maximumFractionDigits: 1 });
}

export function plural(count: number, noun: string): string {
  return `${formatNumber(count)} ${noun}${count === 1 ? '' : 's'}`;
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.max(
    0,
    units.findLastIndex((_, i) => bytes >= 1024 ** i),
  );
  return `${formatNumber(bytes / 1024 ** power)} ${units[power]}`;
}

export function formatTime(time: string): string {
  return new Date(time).toLocaleString(locale(), { dateStyle: 'medium', timeStyle: 'short' });
}

export function formatDate(time: string): string {
  return new Date(time).toLocaleDateString(locale(), { dateStyle: 'medium' });
}

const minutesPer = [
  ['year', 525_600],
  ['month', 43_800],
  ['day', 1440],
  ['hour', 60],
  ['minute', 1],
] as const;
const relative = new Intl.RelativeTimeFormat('en');

export function relativeTime(time: string, nowMs: number): string {
  const minutes = Math.round((Date.parse(time) - nowMs) / minuteMs);
  const unit = minutesPer.find(([, size]) => Math.abs(minutes) >= size);
  return unit === undefined ? 'just now' : relative.format(Math.round(minutes / unit[1]), unit[0]);
}

/** Converts a timestamp to `YYYY-MM-DDTHH:mm` in the browser's time zone. */
export function toLocalInput(time: string | null | undefined): string {
  if (time === null || time === undefined) return '';
  const date = new Date(time);
  return new Date(date.getTime() - date.getTimezoneOffset() * minuteMs).toISOString().slice(0, 16);
}

export function fromLocalInput(value: string): string | null {
  return value === '' ? null : new Date(value).toISOString();
}

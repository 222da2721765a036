// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';

export function hasAccess({ disabled, role }: Pick<Api.User, 'disabled' | 'role'>): boolean {
  return !disabled && role !== undefined;
}

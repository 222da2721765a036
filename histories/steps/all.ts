// SPDX-License-Identifier: Apache-2.0
import type { Steps } from '../turn.ts';
import { abuseSteps } from './abuse.ts';
import { attentionSteps } from './attention.ts';
import { domainSteps } from './domains.ts';
import { erasureSteps } from './erasure.ts';
import { importSteps } from './imports.ts';
import { integrationSteps } from './integrations.ts';
import { keySteps } from './keys.ts';
import { linkSteps } from './links.ts';
import { offboardingSteps } from './offboarding.ts';
import { ownerSteps } from './owners.ts';
import { settingSteps } from './settings.ts';
import { signInSteps } from './sign-in.ts';

const { createLink, addClicks } = linkSteps;
const { importForPerson } = importSteps;
const { shareDomain, limitReport } = integrationSteps;
const { invite } = signInSteps;
const { upgrade } = settingSteps;
const aboutPeople = {
  ...signInSteps,
  ...keySteps,
  ...offboardingSteps,
  ...ownerSteps,
  ...integrationSteps,
  ...abuseSteps,
};
const aboutLinks = { ...linkSteps, ...erasureSteps, ...domainSteps, ...importSteps, ...abuseSteps };

export const steps: Steps = { ...aboutPeople, ...aboutLinks, ...attentionSteps, ...settingSteps };

/** The sets of steps from which consecutive seeds draw. */
export const themes: readonly Steps[] = [
  steps,
  { ...aboutPeople, createLink, addClicks, importForPerson, upgrade },
  { ...aboutLinks, invite, upgrade, shareDomain, limitReport },
];

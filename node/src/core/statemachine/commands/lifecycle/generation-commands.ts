// SPDX-License-Identifier: Apache-2.0
// Specifies the commands that turn a generation into a chunk. Their fields are in core/lifecycle/generation-events.ts.
import {
  digestCodec,
  exportedCodec,
  placeCodec,
  readbackCodec,
  retireCodec,
  sealCodec,
} from '../../../lifecycle/generation-events.ts';
import type { Digest, Exported, Place, Readback, Retire, Seal } from '../../../lifecycle/generation-events.ts';
import { applyGenerationEvent } from './generation-steps.ts';
import { lifecycleCommand } from './lifecycle-command.ts';

export const seal = lifecycleCommand<Seal>({ ...sealCodec, number: 9, apply: applyGenerationEvent });
export const digest = lifecycleCommand<Digest>({ ...digestCodec, number: 10, apply: applyGenerationEvent });
export const exported = lifecycleCommand<Exported>({ ...exportedCodec, number: 11, apply: applyGenerationEvent });
export const readback = lifecycleCommand<Readback>({ ...readbackCodec, number: 12, apply: applyGenerationEvent });
export const place = lifecycleCommand<Place>({ ...placeCodec, number: 13, apply: applyGenerationEvent });
export const retire = lifecycleCommand<Retire>({ ...retireCodec, number: 15, apply: applyGenerationEvent });

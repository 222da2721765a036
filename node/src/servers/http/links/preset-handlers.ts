// SPDX-License-Identifier: Apache-2.0
// Implements the operations on UTM presets and the QR code design.
import type { presetOperations } from '@shortlink/api/resources/presets.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { teamNameOf, teamPrefix } from '@shortlink/common/people/team-names.ts';
import type { Presets } from '../../../services/links/presets/presets.ts';
import type { Teams } from '../../../services/people/teams.ts';
import type { Context, Handlers } from '../request/handler.ts';

export function presetHandlers(presets: Presets, teams: Teams): Handlers<typeof presetOperations> {
  /** Returns the team whose presets a request changes, or undefined for those of everyone. */
  const writableTeam = async (context: Context): Promise<string | undefined> => {
    const { ifCreator, deadlineMs } = context.options;
    const team = teamOf(context);
    if (team === undefined && ifCreator !== undefined)
      throw new ServiceError('forbidden', 'only editors and administrators can share with everyone; select a team');
    if (team !== undefined && (await teams.find(team, { deadlineMs, consistency: 'linearizable' })) === undefined)
      throw new ServiceError('preconditionFailed', `team ${team} does not exist`);
    return team;
  };
  return {
    listUtmPresets: async (_input, context) => ({ presets: await presets.list(teamOf(context), context.options) }),
    setUtmPreset: async ({ name, body }, context) => {
      const team = await writableTeam(context);
      context.describeChange(targetOf(team), { preset: name, ...body });
      return presets.put(team, { name, ...body }, context.options);
    },
    deleteUtmPreset: async ({ name }, context) => {
      const team = await writableTeam(context);
      await presets.delete(team, name, context.options);
      context.describeChange(targetOf(team), { preset: name });
    },
    getQrDesign: async (_input, context) => presets.design(teamOf(context), context.options),
    setQrDesign: async ({ body }, context) => {
      const team = await writableTeam(context);
      const { logo, ...design } = body;
      context.describeChange(targetOf(team), { ...design, hasLogo: logo !== '' });
      await presets.putDesign(team, body, context.options);
    },
  };
}

function targetOf(team: string | undefined): string {
  return team === undefined ? 'everyone' : `${teamPrefix}${team}`;
}

function teamOf({ options, principal }: Context): string | undefined {
  return teamNameOf(options.ifCreator ?? principal?.creatorId);
}

/** The role of a command that no trace has executed. */
import { commandSpec, roleOfKind, type Role } from 'lockproof-engine/commands';
import type { RedisCommand } from './commands.ts';

/** Helpers from the settings, and the runtime's functions. */
const FUNCTION_ROLES: Partial<Record<RedisCommand['op'], Role>> = {
  releaseHelper: 'release',
  releaseLease: 'release',
  renewHelper: 'renew',
  renewLease: 'renew',
};

export const roleOfCommand = ({ op, options }: RedisCommand): Role =>
  options.nx ? 'acquire' : (FUNCTION_ROLES[op] ?? roleOfKind(commandSpec(op)?.kind));

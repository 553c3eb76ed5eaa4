/** Errors that a script throws by itself. Those of Redis come as the engine's `Thrown`. */
import { constant } from '../../interpreter/values.ts';
import type { Range } from '../ast.ts';
import type { Lua } from './values.ts';

export class LuaError extends Error {
  readonly value: Lua;

  constructor(value: Lua) {
    super('thrown by the script');
    this.value = value;
  }
}

/** Stops the script as Lua does, with a message. */
export function raise(message: string): never {
  throw new RuntimeError(constant(message));
}

/** The script exceeded the step or depth limit. */
export class TooLong extends Error {}

/** A mistake that makes a script fail, or makes a comparison always false. */
export interface ScriptError {
  readonly kind: 'syntax' | 'undefinedVariable' | 'missingArgument' | 'runtime';
  /** The variable's name, an entry such as `ARGV[2]`, or Lua's message. */
  readonly detail: string;
  /** Offsets in the script's text. */
  readonly range: Range;
}

/** An error that Lua raises itself, unlike one from `error()` or `assert()`. */
export class RuntimeError extends LuaError {}

/** Remembers what the last plan of each finding adds to its race, so that showing a race never needs a plan. */
import type { Connection } from 'vscode-languageserver/node';
import { PlannedRaceNotification, type FixableRace } from '../protocol/messages.ts';
import { withoutPrefix } from '../protocol/names.ts';
import type { EditorFinding, Replay } from './analysis/types.ts';

export class Replays {
  readonly #connection: Connection;
  readonly #replays = new Map<string, Replay>();

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  raceOf(uri: string, { id, race, rule, message }: EditorFinding): FixableRace {
    const replay = this.#replays.get(`${uri} ${id}`);
    const shown = race ?? { key: withoutPrefix(rule), steps: [], cost: message };
    return { ...shown, findingId: id, advice: '', fixed: null, ...replay, isPlanned: !!replay };
  }

  add(uri: string, finding: EditorFinding, replay: Replay): void {
    this.#replays.set(`${uri} ${finding.id}`, replay);
    if (!finding.race && !replay.repair) return;
    const race = this.raceOf(uri, finding);
    void this.#connection.sendNotification(PlannedRaceNotification, { uri, race });
  }

  /** Any edit may change a fix. */
  clear(): void {
    this.#replays.clear();
  }
}

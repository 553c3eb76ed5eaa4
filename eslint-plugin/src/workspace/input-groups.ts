/** A group is one input that stands for many, so results with the same inputs need no copy of them each. */
import { addTo } from '../support/groups.js';
import { digestOf } from './digest.js';

/** Inputs, which may be earlier groups. */
export type InputGroup = readonly string[];

export class InputGroups {
  private readonly members = new Map<string, InputGroup>();
  private readonly groupsByMember = new Map<string, string[]>();

  /** Returns the group's id, which is the same in every process. */
  add(members: InputGroup): string {
    const id = `<group> ${digestOf(JSON.stringify(members))}`;
    if (this.members.has(id)) return id;
    this.members.set(id, members);
    for (const member of members) addTo(this.groupsByMember, member, id);
    return id;
  }

  /** The input, and the groups that contain it at any depth. */
  withGroups(input: string): Set<string> {
    return follow([input], this.groupsByMember);
  }

  /** The groups among the inputs and inside those, each after its members. */
  listBehind(inputs: readonly string[]): InputGroup[] {
    const reached = follow(inputs, this.members);
    return [...this.members].filter(([id]) => reached.has(id)).map(([, members]) => members);
  }
}

function follow(starts: readonly string[], edges: ReadonlyMap<string, readonly string[]>): Set<string> {
  const reached = new Set(starts);
  for (const input of reached) for (const next of edges.get(input) ?? []) reached.add(next);
  return reached;
}

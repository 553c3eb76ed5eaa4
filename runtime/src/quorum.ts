/** A quorum of independent servers. The majority decides, and an unresponsive minority delays nothing. */
import { wrongType } from './arguments.ts';
import { backlogOf, type QuorumCommand } from './backlog.ts';
import type { ClientAdapter, QuorumAdapter } from './clients/adapter.ts';
import { kindOf } from './clients/error-kinds.ts';
import type { Timer } from './clock.ts';

/** With fewer servers, none may fail. */
const MIN_MEMBERS = 3;
/** The extra time for the remaining members if the first majority of replies disagrees. */
const GRACE_MS = 50;
/** A vote that is still open after this time is also sent to the stalled members. */
const ASK_STALLED_MS = 250;

export class NoMajorityError extends Error {
  /** True for a split vote, false for an outage. */
  readonly majorityReplied: boolean;

  constructor(servers: number, replies: number, errors: readonly unknown[]) {
    const [first] = errors;
    const why = first instanceof Error ? `: ${first.message}` : '';
    super(`${replies} of ${servers} servers replied, and no majority agrees${why}`);
    this.majorityReplied = replies >= majorityOf(servers);
  }
}

export const majorityOf = (servers: number): number => Math.floor(servers / 2) + 1;

export function quorumOf(nodes: readonly ClientAdapter[]): QuorumAdapter {
  const [first] = nodes;
  if (!first || nodes.length < MIN_MEMBERS) {
    return wrongType(
      `a quorum needs the clients of at least ${MIN_MEMBERS} independent servers, got ${nodes.length}: pass one client alone, or more`,
    );
  }
  if (new Set(nodes).size < nodes.length) {
    return wrongType('the same client appears twice in the quorum: each server counts once');
  }
  if (nodes.some(({ keyPrefix }) => keyPrefix !== first.keyPrefix)) {
    return wrongType('the clients of a quorum have different key prefixes: they must lock the same key');
  }
  let connections: unknown[] = [];
  return {
    library: `quorum's ${first.library}`,
    clock: first.clock,
    keyPrefix: first.keyPrefix,
    isCluster: nodes.some(({ isCluster }) => isCluster),
    leaseRefusal: nodes.find(({ leaseRefusal }) => leaseRefusal)?.leaseRefusal,
    nodes,
    isClosed: () => nodes.filter((node) => !node.isClosed()).length < majorityOf(nodes.length),
    connection: () => {
      const now = nodes.map((node) => node.connection?.());
      if (now.some((connection, i) => connection !== connections[i])) connections = now;
      return connections;
    },
  };
}

/**
 * Sends a command to every member that is not stalled, and resolves as soon as `decide` returns something other than undefined.
 * The stalled members get it too if the others cannot decide, or are slow to.
 *
 * @throws NoMajorityError if the replies that arrive in time decide nothing
 */
export function collectReplies<Reply, Result>(
  { nodes, clock }: QuorumAdapter,
  command: QuorumCommand,
  send: (node: ClientAdapter) => Promise<Reply>,
  decide: (replies: readonly Reply[]) => Result | undefined,
): Promise<Result> {
  const majority = majorityOf(nodes.length);
  return new Promise((resolve, reject) => {
    const replies: Reply[] = [];
    const errors: unknown[] = [];
    const start = clock.now();
    const silent = new Set(nodes);
    let skipped = nodes;
    let grace: Timer | null = null;
    let patience: Timer | null = null;
    let isSettled = false;
    const settle = (result?: Result): void => {
      isSettled = true;
      grace?.stop();
      patience?.stop();
      for (const node of silent) backlogOf(node).recordMissedVote(clock.now());
      if (result === undefined) reject(new NoMajorityError(nodes.length, replies.length, errors));
      else resolve(result);
    };
    const evaluate = (): void => {
      if (isSettled) return;
      const result = decide(replies);
      const finished = replies.length + errors.length;
      if (result !== undefined || finished === nodes.length || errors.length >= majority) {
        settle(result);
        return;
      }
      if (finished >= majority || nodes.length - skipped.length - errors.length < majority) askSkipped(true);
      // A failed member casts no vote, so the others get the whole timeout to form a majority.
      if (replies.length >= majority)
        grace ??= clock.startTimer(clock.now() - start + GRACE_MS, settle, { awaited: true });
    };
    const ask = (node: ClientAdapter): void => {
      const backlog = backlogOf(node);
      const recordReply = (): void => {
        silent.delete(node);
        backlog.recordReply();
      };
      send(node).then(
        (reply) => {
          recordReply();
          replies.push(reply);
          evaluate();
        },
        (error: unknown) => {
          if (kindOf(error) === 'stillQueued') backlog.recordTimeout(clock.now());
          else recordReply();
          errors.push(error);
          evaluate();
        },
      );
    };
    const askSkipped = (isNeeded: boolean): void => {
      const admitted = skipped.filter((node) => backlogOf(node).admit(command, start, isNeeded));
      skipped = skipped.filter((node) => !admitted.includes(node));
      admitted.forEach(ask);
    };
    askSkipped(false);
    if (nodes.length - skipped.length < majority) askSkipped(true);
    if (skipped.length > 0)
      patience = clock.startTimer(ASK_STALLED_MS, () => {
        askSkipped(true);
      });
  });
}

/** Positive replies count as yes. Returns the largest yes of a majority, or the largest no once a majority is impossible. */
export function voteOn(
  quorum: QuorumAdapter,
  command: QuorumCommand,
  send: (node: ClientAdapter) => Promise<number>,
): Promise<number> {
  const members = quorum.nodes.length;
  const majority = majorityOf(members);
  return collectReplies(quorum, command, send, (votes) => {
    const yes = votes.filter((vote) => vote > 0);
    const no = votes.filter((vote) => vote <= 0);
    if (yes.length >= majority) return Math.max(...yes);
    return no.length > members - majority ? Math.max(...no) : undefined;
  });
}

// Formats times and lists for the output of operators' commands.

/** Returns, for example, "2", "2 and 3" or "1, 2 and 3". */
export function joinWithAnd(parts: readonly string[]): string {
  const last = parts.at(-1) ?? '';
  return parts.length < 2 ? last : `${parts.slice(0, -1).join(', ')} and ${last}`;
}

export function secondsOf(ms: number): string {
  if (ms < 10_000) return `${(ms / 1000).toFixed(1)} s`;
  return `${Math.round(ms / 1000)} s`;
}

/** Returns, for example, "12 s", "5 min", "3 h" or "2 days". */
export function durationOf(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7_200) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172_800) return `${Math.round(seconds / 3600)} h`;
  return `${Math.round(seconds / 86_400)} days`;
}

/** Names Raft groups, for example "meta, shards 1-5 and 9". Group 0 is the meta group. */
export function groupsOf(groups: readonly number[]): string {
  const ranges: string[] = [];
  const shards = groups.filter((group) => group !== 0).toSorted((a, b) => a - b);
  for (let from = 0, to = 0; from < shards.length; from = to) {
    to = from + 1;
    while (to < shards.length && shards[to] === (shards[to - 1] ?? 0) + 1) to += 1;
    ranges.push(to - from === 1 ? `${shards[from]}` : `${shards[from]}-${shards[to - 1]}`);
  }
  const named =
    shards.length === 0
      ? []
      : [`${shards.length === 1 ? 'shard' : 'shards'} ${joinWithAnd(ranges)}`];
  return [...(groups.includes(0) ? ['meta'] : []), ...named].join(', ');
}

/** Returns, for example, "1 account or pool" or "2 accounts and pools". */
export function chainsOf(count: number): string {
  return count === 1 ? '1 account or pool' : `${count} accounts and pools`;
}

/** This page tells the operator of a compose deployment what to do after data or a machine is lost. */
export const COMPOSE_LOSS_PAGE = 'docs/operating/other-ways.md, "Backup and loss"';

/** This page tells the operator what to do after the data of all nodes was restored from a copy. */
export const GONE_BACK_PAGE = 'docs/operating/backup.md, "Gone back in time"';

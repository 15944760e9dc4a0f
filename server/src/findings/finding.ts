// The findings of `rockpool doctor` on a server, and how they are printed. They name no secret, account or pool.

export interface Finding {
  readonly check:
    | 'node'
    | 'clock'
    | 'files'
    | 'disk'
    | 'space'
    | 'passkeys'
    | 'backup'
    | 'address'
    | 'certificate'
    | 'cluster'
    | 'mailbox'
    | 'relay'
    | 'stun'
    | 'outside'
    | 'public';
  /** unknown: it could not be checked from here. */
  readonly tone: 'good' | 'bad' | 'unknown';
  readonly words: string;
  /** What to do. */
  readonly remedy?: string;
}

const LABELS: Readonly<Record<Finding['tone'], string>> = {
  good: 'good',
  bad: 'problem',
  unknown: 'unknown',
};
const LABEL_COLUMNS = 9;

export function findingsText(findings: readonly Finding[]): string {
  return [
    ...findings.flatMap(({ tone, words, remedy }) => [
      LABELS[tone].padEnd(LABEL_COLUMNS) + words,
      ...(remedy === undefined ? [] : [' '.repeat(LABEL_COLUMNS) + remedy]),
    ]),
    '',
    'You can pass this report on: it names no secret, account or pool.',
  ].join('\n');
}

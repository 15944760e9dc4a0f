// Defines and prints the findings of `rockpool doctor` on a server. Findings name no secret, account or pool.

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
  /** The tone is `unknown` if the check could not be made from this machine. */
  readonly tone: 'good' | 'bad' | 'unknown';
  readonly words: string;
  /** Tells the operator what to do. */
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

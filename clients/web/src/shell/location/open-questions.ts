// Queues the questions about whether to send files that may contain a location. The questions come from the outbox and
// from dialogs, and the page shows one at a time.

export interface Question {
  readonly id: number;
  readonly files: readonly File[];
  answer(maySend: boolean): void;
}

let questions: readonly Question[] = [];
let lastId = 0;
const listeners = new Set<() => void>();

export function askAboutLocation(files: readonly File[]): Promise<boolean> {
  return new Promise((resolve) => {
    const id = ++lastId;
    const answer = (maySend: boolean) => {
      setQuestions(questions.filter((it) => it.id !== id));
      resolve(maySend);
    };
    setQuestions([...questions, { id, files, answer }]);
  });
}

export function firstQuestion(): Question | undefined {
  return questions[0];
}

export function subscribeToQuestions(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

function setQuestions(next: readonly Question[]): void {
  questions = next;
  for (const listener of listeners) listener();
}

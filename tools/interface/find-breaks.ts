// Finds the changes between two listings that would break a program written against the first.
import { formatSchema, type Listing, type Parts, type Schema } from './listing.ts';

type Alternative = string | Parts;

interface Place<Kind = Schema> {
  readonly path: string;
  readonly was: Kind;
  readonly is: Kind;
  /** The program gives this value, as an argument or as the result of its callback. */
  readonly isGiven: boolean;
}

/** One sentence for each break, at the nearest place where a program meets it. */
export function findBreaks(released: Listing, current: Listing): string[] {
  const comparison = new Comparison(released, current);
  const offered = [...released].filter(([name]) => name.includes(':'));
  // Values come first, because only they tell whether a type is given or received.
  comparison.run(offered.filter(([name]) => !isOfType(name)));
  comparison.run(offered.filter(([name]) => isOfType(name)));
  return [...comparison.breaks];
}

class Comparison {
  readonly breaks = new Set<string>();
  readonly #released: Listing;
  readonly #current: Listing;
  /** For received and given values: what each shape has been compared with. Types can contain themselves. */
  readonly #compared = [new Map<Parts, Parts[]>(), new Map<Parts, Parts[]>()] as const;

  constructor(released: Listing, current: Listing) {
    this.#released = released;
    this.#current = current;
  }

  run(offered: readonly (readonly [string, Schema])[]): void {
    const places: Place[] = [];
    for (const [path, was] of offered) {
      const is = this.#current.get(path);
      if (is === undefined) this.breaks.add(`${path} is gone`);
      else places.push({ path, was, is, isGiven: false });
    }
    for (const place of places) places.push(...this.#compare(place));
  }

  /** Yields the places inside. */
  *#compare({ path, was, is, isGiven }: Place): Generator<Place> {
    const [before, now] = [alternativesOf(was, this.#released), alternativesOf(is, this.#current)];
    if (before.includes('any') || now.includes('any')) return;
    for (const one of before) {
      if (typeof one === 'string') {
        const isKept = now.includes(one) || (one.startsWith("'") && now.includes('string'));
        // Whether a part may be left out is in its label.
        if (!isKept && one !== 'undefined') this.breaks.add(`${path} no longer has ${one}`);
        continue;
      }
      const other = mostSimilar(one, now);
      if (other === undefined) this.breaks.add(`${path} no longer has ${formatSchema(one)}`);
      else
        yield* this.#compareParts({ path, was: one, is: other, isGiven: isGiven && !one.has('#') });
    }
  }

  *#compareParts({ path, was, is, isGiven }: Place<Parts>): Generator<Place> {
    const compared = this.#compared[isGiven ? 1 : 0];
    const earlier = compared.get(was) ?? [];
    if (earlier.includes(is)) return;
    compared.set(was, [...earlier, is]);
    const labels = new Set([...was.keys(), ...is.keys()].map((it) => it.replace(/\?$/, '')));
    labels.delete('#');
    for (const label of labels) {
      const [before, now] = [was, is].map((it) => it.get(label) ?? it.get(`${label}?`));
      const place = { path: path + stepTo(label), isGiven: label.startsWith('(') !== isGiven };
      const what = breakOf(label, { ...place, was, is });
      if (what !== undefined) this.breaks.add(`${place.path} ${what}`);
      if (before !== undefined && now !== undefined) yield { ...place, was: before, is: now };
    }
  }
}

function breakOf(label: string, { path, was, is, isGiven }: Place<Parts>): string | undefined {
  if (is.has(label)) return isGiven && !was.has(label) ? 'is now required' : undefined;
  if (!is.has(`${label}?`)) return 'is gone';
  return was.has(label) && !isGiven && !isOfType(path) ? 'may now be missing' : undefined;
}

function isOfType(path: string): boolean {
  return path.includes(':type:');
}

function stepTo(label: string): string {
  if (label.startsWith('(')) return `(argument ${label.slice(1)}`;
  if (label === '=>') return '()';
  return label.startsWith('<') ? label : `.${label}`;
}

function alternativesOf(schema: Schema, listing: Listing): Alternative[] {
  if (schema === 'boolean') return ['false', 'true'];
  if (Array.isArray(schema)) return schema.flatMap((it) => alternativesOf(it, listing));
  const named = typeof schema === 'string' ? listing.get(schema) : undefined;
  return named === undefined ? [schema] : alternativesOf(named, listing);
}

/** Equal literals, such as `kind 'text'`, count most; then equal labels, and then few others. */
function mostSimilar(was: Parts, alternatives: readonly Alternative[]): Parts | undefined {
  const literalsOf = (schema: Schema = []) =>
    [schema].flat().filter((it) => /^('|true$|false$)/.test(String(it)));
  const score = (is: Parts) =>
    [...was].reduce((sum, [label, schema]) => {
      const isTag = literalsOf(schema).some((it) => literalsOf(is.get(label)).includes(it));
      return sum + (isTag ? 10_000 : 0) + (is.has(label) ? 100 : 0);
    }, -is.size);
  const scored = alternatives
    .filter((it) => typeof it !== 'string')
    .map((it) => [score(it), it] as const);
  return scored.sort(([a], [b]) => b - a)[0]?.[1];
}

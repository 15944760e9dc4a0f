// Builds translatable texts. Each layer or feature declares its texts in a table in its own texts.ts. The engine
// outputs each text in English, along with the id and placeholder values that a user interface needs to translate it
// (docs/internals/translating.md).

export type TextValues = Readonly<Record<string, string | number>>;

/** A wording has what is needed to translate a text: the id and values of each part. English joins parts by spaces. */
export type Wording = readonly { readonly id: string; readonly values?: TextValues }[];

export interface Text {
  readonly english: string;
  readonly wording: Wording;
}

/** Marks an object that has English texts in the given fields. */
export interface Worded<Field extends string> {
  /** Maps each text field to its ids and values. A field without an entry has the default id `<code>.<field>`. */
  readonly wording?: { readonly [Name in Field]?: Wording };
}

/** Extracts the names of the placeholders in braces. */
type ValueNames<English> = English extends `${string}{${infer Name}}${infer Rest}`
  ? Name | ValueNames<Rest>
  : never;
type ValuesFor<English> = [ValueNames<English>] extends [never]
  ? []
  : [values: Record<ValueNames<English>, string | number>];

/**
 * Returns the function that builds a text from the table. Each texts.ts exports that function as `say`. No two tables
 * may have the same id.
 */
export function textsOf<const Table extends Readonly<Record<string, string>>>(table: Table) {
  const say = <Id extends keyof Table & string>(id: Id, ...rest: ValuesFor<Table[Id]>): Text => {
    const [values]: readonly TextValues[] = rest;
    const english = String(table[id]).replace(/\{(\w+)\}/g, (_, name) => String(values?.[name]));
    return { english, wording: [{ id, ...(values && { values }) }] };
  };
  return Object.assign(say, { table });
}

export function joined(...texts: readonly Text[]): Text {
  return {
    english: texts.map(({ english }) => english).join(' '),
    wording: texts.flatMap(({ wording }) => wording),
  };
}

/**
 * Converts texts to the fields of a view or an error. For example, `{ message: text }` becomes
 * `{ message: text.english, wording: { message: text.wording } }`. Undefined texts are left out.
 */
export function worded<Texts extends Readonly<Record<string, Text | undefined>>>(texts: Texts) {
  const given = Object.entries(texts).flatMap(([field, text]) => (text ? [{ field, text }] : []));
  const each = (part: keyof Text) =>
    Object.fromEntries(given.map(({ field, text }) => [field, text[part]]));
  return { ...each('english'), ...(given.length > 0 && { wording: each('wording') }) } as {
    readonly [Field in keyof Texts as undefined extends Texts[Field] ? never : Field]: string;
  } & { readonly [Field in keyof Texts]?: string } & Worded<keyof Texts & string>;
}

/** Describes an error, a notice, a finding or another part of a view that has a text in the given field. */
export type WithText<Field extends string> = {
  readonly [Name in Field]?: string | undefined;
} & Worded<NoInfer<Field>> & { readonly code?: string };

/** Reverses `worded` for one field. The wording is empty if the text has no id. */
export function textIn<Field extends string>(holder: WithText<NoInfer<Field>>, field: Field): Text {
  const byCode = holder.code === undefined ? [] : [{ id: `${holder.code}.${field}` }];
  return { english: holder[field] ?? '', wording: holder.wording?.[field] ?? byCode };
}

/** Returns a deep copy of JSON data without its `wording` fields, for output formats that must not gain fields. */
export function withoutWording<Value extends object>(value: Value): Value {
  return JSON.parse(JSON.stringify(value, (key, each) => (key === 'wording' ? undefined : each)));
}

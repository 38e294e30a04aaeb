import { isSecretName, maskByForm, searchedValues, withoutValues } from "./secret-mask.ts";

/** Hides the secrets of a definition in other texts: a log or an agent's message may repeat them. */
export class SecretValues {
  #values: readonly string[] = [];

  constructor(secrets: readonly string[] = []) {
    this.add(secrets);
  }

  /** Earlier secrets stay hidden, because the timeline outlives a definition. */
  add(secrets: readonly string[]): void {
    this.#values = searchedValues([...this.#values, ...secrets]);
  }

  inText(text: string): string {
    return maskByForm(withoutValues(text, this.#values));
  }

  /** A masked copy of JSON data. */
  inData<Data>(data: Data): Data {
    const hide = (_key: string, each: unknown) =>
      typeof each === "string" ? this.inText(each) : each;
    return JSON.parse(JSON.stringify(data, hide)) as Data;
  }

  /** Formats a value as indented JSON. Strings are masked individually, so the result stays valid. */
  asJson(value: unknown): string {
    const hide = (key: string, each: unknown): unknown => {
      if (typeof each !== "string") return each;
      return isSecretName(key) ? "******" : this.inText(each);
    };
    return `${JSON.stringify(value, hide, 2)}\n`;
  }
}

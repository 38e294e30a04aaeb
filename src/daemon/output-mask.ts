import { definitionSecrets } from "../config/yaml/definition-secrets.ts";
import { SecretValues } from "../model/definition/secret-values.ts";

/** Hides the secrets of the daemon's definitions in its log, replies, events and alerts. */
export class OutputMask {
  /** Undefined while no definition has had a secret: masking then costs nothing. */
  #secrets: SecretValues | undefined;

  constructor(definition: string) {
    this.learn(definition);
  }

  learn(definition: string): void {
    const { values, distinctive } = definitionSecrets(definition);
    if (values.length === 0) return;
    this.#secrets ??= new SecretValues();
    this.#secrets.add(distinctive);
  }

  data<Data>(data: Data): Data {
    return this.#secrets?.inData(data) ?? data;
  }

  readonly logLine = (line: string): string =>
    this.#secrets === undefined ? line : `${JSON.stringify(this.data(JSON.parse(line)))}\n`;
}

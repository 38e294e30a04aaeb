import { definitionSecrets } from "../config/yaml/definition-secrets.ts";
import { hostEnvironment } from "../io/agents/environment-file.ts";
import { SecretValues } from "../model/definition/secret-values.ts";

/** Hides the secrets of the daemon's definitions and of the environment file in its log, replies, events and alerts. */
export class OutputMask {
  /** Undefined while no secret is known: masking then costs nothing. */
  #secrets: SecretValues | undefined;

  constructor(definition: string) {
    // A password that is also a name in the definition would garble the replies.
    const secrets = hostEnvironment().secrets.filter((secret) => !definition.includes(secret));
    if (secrets.length > 0) this.#secrets = new SecretValues(secrets);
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

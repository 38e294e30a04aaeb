import { drainingMarks } from "../../cib/draining-witnesses.ts";
import { loadDefinition } from "../../config/load-definition.ts";
import type { CarryOver } from "../../model/cluster/carry-over.ts";
import type { CibCommand } from "../../model/cluster/cib.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { ApplyReport, ControlRequest } from "../../model/reports/control.ts";
import { ok, type Respond } from "../contracts/replies.ts";
import { refuseApply, refuseUnfencing, withHint } from "./apply-refusals.ts";
import type { PlannedChanges } from "./handler-ports.ts";
import { unknownVersion, versionOf } from "./local-reads.ts";
import { withRenames } from "./rename-requests.ts";
import { refuseDirectTakeOver } from "./setting-refusals.ts";
import { withWatch } from "./watch-requests.ts";

/** Checks and commits new definitions. */
export class DefinitionRequests {
  readonly #requests: PlannedChanges;

  constructor(requests: PlannedChanges) {
    this.#requests = requests;
  }

  apply(
    request: Extract<ControlRequest, { method: "config-apply" }>,
    respond: Respond,
    wasInForce = this.#requests.ports.cib().definition?.text === request.text,
  ): void {
    const ports = this.#requests.ports;
    const { definition, diagnostics } = loadDefinition(request.text, { inForce: wasInForce });
    if (definition === undefined) {
      respond({
        ok: false,
        code: "INVALID_DEFINITION",
        message: "the definition has errors: nothing was changed",
        hint: "`paceline config check FILE` shows them",
        details: diagnostics,
      });
      return;
    }
    const current = ports.cib().definition;
    const refusal =
      refuseApply(ports, definition, request) ??
      (request.dryRun ? undefined : refuseDirectTakeOver(ports.definition(), definition));
    if (refusal !== undefined) {
      respond(refusal);
      return;
    }
    // The checks and the renames hold only for this version, so they are repeated after a concurrent change.
    const based = { baseVersion: current?.version ?? 0, ...request };
    const respondOrRepeat: Respond = (reply) => {
      if (reply.ok || reply.code !== "CONFLICT" || request.baseVersion !== undefined)
        respond(reply);
      else this.apply(request, respond, wasInForce);
    };
    withRenames(this.#requests, definition, respond, ({ carry, differences, warnings }) => {
      const report: Omit<ApplyReport, "changes"> = {
        version: current?.version ?? 0,
        unchanged: current?.text === request.text,
        warnings: [...diagnostics, ...warnings],
        differences,
      };
      this.#requests.whatIf(
        { policy: ports.withDefinition(definition, carry, request.withoutOverrides) },
        respond,
        (plan) => {
          const whole = { ...report, changes: plan?.summary ?? [] };
          const finish = (final: ApplyReport): void => {
            if (request.dryRun === true) respond(ok(final));
            else this.#commitDefinition(definition, carry, based, final, respondOrRepeat);
          };
          const outage = refuseUnfencing(ports.definition(), definition, plan);
          if (outage !== undefined) respond(outage);
          else if (request.revertOnFailure !== true || whole.unchanged) finish(whole);
          else withWatch(this.#requests, definition, whole, respond, finish);
        },
      );
    });
  }

  #commitDefinition(
    definition: Definition,
    carry: CarryOver | undefined,
    request: Extract<ControlRequest, { method: "config-apply" }>,
    report: ApplyReport,
    respond: Respond,
  ): void {
    const command: CibCommand = {
      kind: "apply-definition",
      text: request.text,
      author: request.author,
      at: this.#requests.ports.wall(),
      nodes: definition.nodes.map(({ name }) => name),
      ...(carry === undefined ? {} : { carry }),
      ...(request.comment === undefined ? {} : { comment: request.comment }),
      ...(request.baseVersion === undefined ? {} : { baseVersion: request.baseVersion }),
      ...(report.watch === undefined ? {} : { watch: report.watch }),
    };
    const answer: Respond = (reply) => respond(reply.ok ? reply : withHint(reply));
    for (const mark of drainingMarks(this.#requests.ports.definition(), definition))
      this.#requests.ports.propose(mark, () => undefined);
    this.#requests.commit(command, answer, (result) => ({
      ...report,
      version: result.version ?? report.version,
    }));
  }

  rollback(
    request: Extract<ControlRequest, { method: "config-rollback" }>,
    respond: Respond,
  ): void {
    const found = versionOf(this.#requests.ports.cib(), request.version);
    if (found === undefined) {
      respond(unknownVersion(request.version));
      return;
    }
    this.apply(
      {
        method: "config-apply",
        text: found.text,
        author: request.author,
        comment: request.comment ?? `rollback to version ${request.version}`,
        ...(request.baseVersion === undefined ? {} : { baseVersion: request.baseVersion }),
        ...(request.dryRun === undefined ? {} : { dryRun: request.dryRun }),
      },
      respond,
      true,
    );
  }
}

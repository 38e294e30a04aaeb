/** An operation or a notification that is under way on a member. */
export interface RunningOperation {
  readonly key: string;
  readonly node: string;
  /** The instance id in the node's history. */
  readonly resource: string;
  readonly operation: string;
  /** For a notification: pre-start, post-promote and so on. */
  readonly notify?: string | undefined;
  /** This DC did not order it. */
  readonly isInherited: boolean;
}

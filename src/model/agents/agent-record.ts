/** Reads or changes a record: a line of text that an agent stores through consensus. */
export interface RecordRequest {
  readonly method: "record";
  readonly name: string;
  /** A transient attribute to return for each node. */
  readonly attribute?: string;
  /** Compare-and-set; the empty string stands for no record. Without it, the answer may be outdated. */
  readonly swap?: {
    readonly expected: string;
    readonly value: string;
    /** An operator accepted a loss, so the record may change even if it is outdated. */
    readonly isChoice?: boolean;
  };
}

export interface RecordAnswer {
  readonly value: string;
  /** After a forced takeover: an absent node may have changed the record. */
  readonly isOutdated?: true;
  /** All nodes except witnesses, if an attribute was requested. */
  readonly nodes: readonly {
    readonly name: string;
    readonly addresses: readonly string[];
    readonly site?: string;
    readonly isOnline: boolean;
    readonly value: string;
  }[];
}

import { createPrimitiveActions } from "../actions/role-changes.ts";
import { applyPrimitiveColocation } from "../placement/colocation.ts";
import type { VariantTable } from "../state/working-set.ts";
import {
  applyBundleColocation,
  assignBundle,
  constrainBundle,
  createBundleActions,
} from "./bundle.ts";
import { applyCloneColocation, assignClone, constrainClone, createCloneActions } from "./clone.ts";
import {
  assignGroup,
  colocateGroupWith,
  colocateWithGroup,
  constrainGroup,
  createGroupActions,
} from "./group.ts";
import { assignPrimitive, constrainPrimitive } from "./primitive.ts";

/** The methods of each resource variant (Pacemaker's `pcmk__assignment_methods`). */
export const VARIANTS: VariantTable = {
  primitive: {
    assign: assignPrimitive,
    createActions: createPrimitiveActions,
    addInternalConstraints: constrainPrimitive,
    colocateAsPrimary: applyPrimitiveColocation,
  },
  group: {
    assign: assignGroup,
    createActions: createGroupActions,
    addInternalConstraints: constrainGroup,
    colocateAsPrimary: colocateWithGroup,
    colocateAsDependent: colocateGroupWith,
  },
  clone: {
    assign: assignClone,
    createActions: createCloneActions,
    addInternalConstraints: constrainClone,
    colocateAsPrimary: applyCloneColocation,
  },
  bundle: {
    assign: assignBundle,
    createActions: createBundleActions,
    addInternalConstraints: constrainBundle,
    colocateAsPrimary: applyBundleColocation,
  },
};

/**
 * The tasks of "Clusters from Scratch" in its order, with other names and with agents that need no real services.
 * Every monitor is stated, because pcs and paceline differ in their defaults.
 */
export const GUIDE_TASKS = {
  fencing: [
    "property set stonith-enabled=false",
    "stonith create power fence_dummy pcmk_host_list=node1,node2 type=file op monitor interval=90s",
    "property set stonith-enabled=true",
  ],
  service: [
    "resource create Front ocf:heartbeat:Dummy op monitor interval=25s",
    "resource defaults update resource-stickiness=200",
    "resource create Shop ocf:heartbeat:Dummy op monitor interval=2min",
    "resource op defaults update timeout=3min",
    "constraint colocation add Shop with Front INFINITY",
    "constraint order Front then Shop",
    "constraint location Shop prefers node2=70",
  ],
  storage: [
    "resource create Mirror ocf:pacemaker:Stateful op monitor interval=19s role=Promoted monitor interval=21s role=Unpromoted",
    "resource promotable Mirror promoted-max=1 promoted-node-max=1 clone-max=2 clone-node-max=1 notify=true",
    "resource create Files ocf:pacemaker:Dummy fake=local op monitor interval=20s",
    "constraint colocation add Files with Promoted Mirror-clone",
    "constraint order promote Mirror-clone then start Files",
    "constraint colocation add Shop with Files",
    "constraint order Files then Shop",
  ],
  locking: [
    "resource create Locks ocf:heartbeat:Dummy op monitor interval=45s",
    "resource clone Locks clone-max=2 clone-node-max=1",
    "resource disable Files",
    "resource update Files fake=shared",
    "constraint colocation add Files with Locks-clone",
    "constraint order Locks-clone then Files",
    "property set no-quorum-policy=freeze",
  ],
  bothActive: [
    "resource clone Files",
    "resource update Mirror-clone promoted-max=2",
    "resource enable Files",
  ],
} as const;

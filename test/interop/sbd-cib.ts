/** The CIB of two nodes with the resource `data` and the given fence devices. */
export function sbdCib(devices: string): string {
  return `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config/>
    <nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
    <resources>${devices}<primitive id="data" class="ocf" provider="paceline" type="dummy"/></resources>
    <constraints/>
  </configuration>
  <status/>
</cib>`;
}

export function sbdPrimitive(disks: string): string {
  return `<primitive id="pill" class="stonith" type="fence_sbd">
  <instance_attributes id="params"><nvpair id="disks" name="devices" value="${disks}"/></instance_attributes>
</primitive>`;
}

# The path of a .deb or .rpm on the control machine. If it is empty, paceline must be installed already.
paceline_package: ""

# The text of cluster.yaml. Required.
paceline_definition: ""

# The cluster key, as ID:SECRET. If it is empty, new nodes get the key file of another host in the play.
paceline_key: ""

# Must equal messaging.key-file in the definition.
paceline_key_file: /etc/paceline/key

# Whether an upgrade continues only while all nodes and replicas are in service.
paceline_require_redundancy: true

# How many seconds to wait for the cluster at each step.
paceline_timeout: 120

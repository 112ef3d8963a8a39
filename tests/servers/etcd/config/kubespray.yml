---
etcd_deployment_type: host
etcd_data_dir: "{{ data_root }}/etcd"
registry_password: !vault SECRET
etcd_snapshot_count: "20000"
etcd_election_timeout: "2000"
etcd_extra_vars:
  ETCD_ELECTION_TIMEOUT: 7000

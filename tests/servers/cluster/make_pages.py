# SPDX-License-Identifier: Apache-2.0
"""make_pages.py: write m1.txt, m2.txt and m3.txt, the made-up /metrics pages of a cluster that has run for a week.

m3 is 40 ms from the others, which are 2 ms apart, and its disk stalls now and then. m1 still lists a removed member.
"""
IDS = ["8e9e05c52164694d", "91bc3c398fb3c146", "fd422379fda50e48"]
WEEK = 7 * 24 * 3600


def histogram(name, labels, first_limit, buckets, samples):
    for number in range(buckets):
        limit = first_limit * 2 ** number
        yield f'{name}_bucket{{{labels}le="{limit:g}"}} {sum(count for value, count in samples if value <= limit):g}'
    yield f'{name}_bucket{{{labels}le="+Inf"}} {sum(count for _, count in samples):g}'
    yield f"{name}_sum{{{labels.rstrip(',')}}} {sum(value * count for value, count in samples):g}".replace("{}", "")


def page(own):
    stalls = [(1.5, 100), (3, 30)] if own == 2 else []
    yield "# HELP etcd_disk_wal_fsync_duration_seconds The latency distributions of fsync called by WAL."
    yield from histogram("etcd_disk_wal_fsync_duration_seconds", "", 0.001, 14, [(0.003, 590000), (0.01, 10000), *stalls])
    yield "etcd_mvcc_db_total_size_in_bytes 2.097152e+07"

    peers = {IDS[peer]: 0.04 if 2 in (own, peer) else 0.002 for peer in range(3) if peer != own}
    for peer in peers:
        yield f'etcd_network_active_peers{{Local="{IDS[own]}",Remote="{peer}"}} 1'
    yield "etcd_network_client_grpc_received_bytes_total 1e+06"
    for peer, rtt in {**peers, **({"dead": 0.3} if own == 0 else {})}.items():
        yield from histogram("etcd_network_peer_round_trip_time_seconds", f'To="{peer}",', 0.0001, 16, [(rtt, 500), (2 * rtt, 500)])

    yield f'etcd_server_id{{server_id="{IDS[own]}"}} 1'
    yield "etcd_server_leader_changes_seen_total 4"
    yield "etcd_server_quota_backend_bytes 4.294967296e+09"
    yield f"go_memstats_last_gc_time_seconds {1.7e9 + WEEK}"
    yield "process_start_time_seconds 1.7e+09"


for member in range(3):
    with open(f"m{member + 1}.txt", "w", encoding="ascii") as file:
        file.write("\n".join(page(member)) + "\n")

# SPDX-License-Identifier: Apache-2.0
"""writer.py write HOST...: tries to commit rows on every host, as clients with a stale view of the primary would.
writer.py list HOST: prints the ids of all rows."""
import itertools
import sys
import threading
import time
from typing import Any

import psycopg2  # type: ignore

INSERT = "insert into commits values (%s) returning substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)"
ids = itertools.count(1)


def connect(host: str) -> Any:
    connection = psycopg2.connect(host=host, user="postgres", connect_timeout=2, sslmode="disable",
                                  gssencmode="disable", keepalives_idle=2, keepalives_interval=1, keepalives_count=3)
    connection.autocommit = True
    return connection.cursor()


def say(line: str) -> None:
    print(line + "\n", end="")  # One write, so that the threads' lines do not mix.


def write_until_error(host: str) -> None:
    cursor = connect(host)
    while True:
        cursor.execute("select pg_is_in_recovery()")
        if not cursor.fetchone()[0]:
            cursor.execute("create table if not exists commits (id integer)")
            number = next(ids)
            cursor.connection.notices.clear()
            say(f"sending {number}")
            cursor.execute(INSERT, (number,))
            # A commit whose wait for the standby was cancelled returns with a warning, and has no guarantee.
            if not cursor.connection.notices:
                say(f"committed {number} on {host} in timeline {int(cursor.fetchone()[0], 16)}")
        time.sleep(0.5)


def write(host: str) -> None:
    while True:
        try:
            write_until_error(host)
        except psycopg2.Error as error:
            say(f"error on {host}: {str(error).splitlines()[0]}")
            time.sleep(1)


if sys.argv[1] == "list":
    reader = connect(sys.argv[2])
    reader.execute("select id from commits")
    print("rows", *(row[0] for row in reader))
else:
    for name in sys.argv[2:]:
        threading.Thread(target=write, args=(name,)).start()

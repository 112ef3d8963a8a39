"""A client program: performs list-append transactions through psycopg2, one per line of JSON."""
import json
import sys
import time
from typing import Any

import psycopg2  # type: ignore

READ = "SELECT v FROM lists WHERE k = %s"
APPEND = "INSERT INTO lists AS t VALUES (%s, %s) ON CONFLICT (k) DO UPDATE SET v = t.v || ',' || excluded.v"


def run(cursor: Any, request: dict[str, Any]) -> None:
    """Fills in the reads of the request's value."""
    cursor.execute("SET TRANSACTION ISOLATION LEVEL " + request["isolation"])
    for op, pause in zip(request["value"], request["pauses"]):
        if op[0] == "r":
            cursor.execute(READ, (op[1],))
            row = cursor.fetchone()
            op[2] = [int(element) for element in row[0].split(",")] if row else []
        else:
            cursor.execute(APPEND, (op[1], str(op[2])))
        time.sleep(pause)


def main() -> None:
    connection = None
    for line in sys.stdin:
        request = json.loads(line)
        reply = {"id": request["id"], "type": "fail"}  # Until COMMIT is sent, nothing can take effect.
        if request["final"]:
            request["isolation"] = "repeatable read"  # A standby offers no more.
        try:
            if request["member"] != "m1" and not request["final"]:
                reply["redirect"] = "m1"
            else:
                if connection is None or connection.closed:
                    connection = psycopg2.connect(host=request["member"], user="postgres", connect_timeout=2)
                run(connection.cursor(), request)
                reply["type"] = "info"
                connection.commit()
                reply.update(type="ok", value=request["value"])
        except psycopg2.Error as error:
            reply["error"] = str(error).partition("\n")[0]
            if error.pgcode == "40001":  # serialization_failure
                reply["type"] = "fail"
            if connection is not None and not connection.closed:
                connection.rollback()
        print(json.dumps(reply), flush=True)


main()

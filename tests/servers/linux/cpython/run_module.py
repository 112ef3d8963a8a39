"""Runs tests of CPython inside the simulation, and writes "OUTCOME TEST" lines to /data/results."""
import os
import re
import sys
import unittest

from test import support

# These resolve names or address other hosts.
OMITTED = re.compile(
    "HostnameRes|host_resolution|NameInfo|InterpreterCrash|SockName|[gG]etaddrinfo|getnameinfo|getfqdn|idna"
    "|create_connection_(all_errors|local_addr_(skip|nomatch)|sock)|multiple_hosts|create_datagram_endpoint"
    "|AbstractEventLoopTests|CAN|J1939|ISOTP|RDS|TIPC|VSOCK|Bluetooth|Qipcrtr|SCTP|UDPLITE|KernelCrypto"
)


def flatten(suite):
    for test in suite:
        yield from flatten(test) if isinstance(test, unittest.TestSuite) else [test]


class Result(unittest.TestResult):
    def counts(self):
        return len(self.errors) + len(self.failures), len(self.skipped)

    def startTest(self, test):
        super().startTest(test)
        self.before = self.counts()

    def stopTest(self, test):
        super().stopTest(test)
        failed, skipped = (now > before for now, before in zip(self.counts(), self.before))
        print("failed" if failed else "skipped" if skipped else "passed", test.id()[5:], file=results, flush=True)


if __name__ == "__main__":
    support.use_resources = []
    support.verbose = 0
    os.mkdir("/data/work")
    os.chdir("/data/work")
    with open("/data/results", "w") as results:
        tests = flatten(unittest.defaultTestLoader.loadTestsFromName("test." + sys.argv[1]))
        result = Result()
        unittest.TestSuite(test for test in tests if not OMITTED.search(test.id())).run(result)
        for test, trace in result.errors + result.failures:
            if not isinstance(test, unittest.TestCase):
                print("failed", test.id(), file=results)
            print("#", test.id(), trace.strip().split("\n")[-1][:200], file=results)
        print("done", file=results)

# Runs this repository's scenarios in shards on GitLab, and merges the results.
# Save it as .gitlab-ci.yml, or include it from there.
# Set the project's variable FAULTLINE_URL (Settings, CI/CD, Variables) to the git URL of
# Faultline's source, and FAULTLINE_REF to a branch or tag to pin a version.
# `faultline init --server NAME` writes this file for a real server.
faultline build:
  image: debian:12
  timeout: 30 minutes
  script:
    - apt-get -qq update
    - apt-get -qq -y install --no-install-recommends git ca-certificates >/dev/null
    - source=$(mktemp -d)
    - >-
      git clone -q --depth 1 ${FAULTLINE_REF:+--branch "$FAULTLINE_REF"}
      "${FAULTLINE_URL:?is not set, expected the git URL of Faultline}" "$source"
    - sh "$source/scenarios/build.sh" "$PWD/faultline.deb"
  artifacts:
    paths: [faultline.deb]
    expire_in: 1 day

faultline shards:
  image: debian:12
  timeout: 1 hour
  needs: [faultline build]
  parallel: 4 # The number of shards.
  script:
    - apt-get -qq update
    - apt-get -qq -y install --no-install-recommends ./faultline.deb >/dev/null
    # The merge job reports violations. Only invalid input (status 2) fails here.
    - faultline run scenarios --shard auto --db "part-$CI_NODE_INDEX.db" || [ $? != 2 ]
  artifacts:
    when: always
    paths: [part-*.db]
    expire_in: 1 day

faultline:
  image: debian:12
  timeout: 30 minutes
  needs: [faultline build, faultline shards]
  when: always # If a shard failed, the merge names it.
  script:
    - apt-get -qq update
    - apt-get -qq -y install --no-install-recommends ./faultline.deb >/dev/null
    # A runner may reuse its folder, so remove any stale report.
    - rm -rf faultline-report
    - mkdir faultline-report
    - >-
      faultline merge part-*.db -o faultline-report/runs.db
      --html faultline-report/report.html --junit faultline-report/junit.xml
  artifacts:
    when: always
    paths: [faultline-report]
    reports:
      junit: faultline-report/junit.xml

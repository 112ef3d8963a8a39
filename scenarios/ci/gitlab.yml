# Runs this repository's scenarios in shards on GitLab, and merges the results.
# Save it as .gitlab-ci.yml, or include it from there; its jobs are in the stage `test`.
# Set the project's variable FAULTLINE_URL (Settings, CI/CD, Variables) to the address of
# Faultline: the URL of an archive that ends in .tar.gz, or the git URL of its source. The source is
# built at the commit below, or at the commit, tag or branch in the variable FAULTLINE_REF. Either is cached.
# `faultline init --server NAME` writes this file for a real server.
faultline build:
  image: debian:12
  timeout: 30 minutes
  cache:
    key: faultline
    paths: [faultline-cache]
  script:
    - |
      apt-get -qq update
      apt-get -qq -y install --no-install-recommends git curl ca-certificates >/dev/null
      version=${FAULTLINE_REF:-HEAD}
      case ${FAULTLINE_URL:?is not set, expected the URL of an archive or of a git repository} in
      *.tar.gz* | *.tgz*) version=$(echo "$FAULTLINE_URL" | sha256sum | cut -c 1-40) ;;
      *) version=$({ echo "$version"; git ls-remote "$FAULTLINE_URL" | grep -E "\s(refs/(heads|tags)/)?$version$" || :; } | cut -f 1 | tail -n 1) ;;
      esac
      if [ ! -e "faultline-cache/$version" ]; then
          source=$(mktemp -d)
          case $FAULTLINE_URL in
          *.tar.gz* | *.tgz*) curl -fsSL --retry 3 -o "$source/faultline.tar.gz" "$FAULTLINE_URL" ;;
          *)
              git clone -q --no-checkout "$FAULTLINE_URL" "$source"
              git -C "$source" checkout -q --detach "$version" --
              sh "$source/scenarios/build.sh" "$source/faultline.tar.gz"
              ;;
          esac
          tar -tzf "$source/faultline.tar.gz" faultline/bin/faultline # Never cache an error page.
          rm -rf faultline-cache && mkdir faultline-cache
          mv "$source/faultline.tar.gz" "faultline-cache/$version"
      fi
      cp "faultline-cache/$version" faultline.tar.gz
  artifacts:
    paths: [faultline.tar.gz]
    expire_in: 1 day

faultline shards:
  image: debian:12
  timeout: 1 hour
  needs: [faultline build]
  parallel: 4 # The number of shards.
  script:
    - rm -rf ~/.faultline && mkdir ~/.faultline
    - tar -xzf faultline.tar.gz -C ~/.faultline --strip-components=1
    - PATH=$HOME/.faultline/bin:$PATH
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
    - rm -rf ~/.faultline && mkdir ~/.faultline
    - tar -xzf faultline.tar.gz -C ~/.faultline --strip-components=1
    - PATH=$HOME/.faultline/bin:$PATH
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

# Runs this repository's campaigns in shards on GitLab, and merges the results.
# Save it as .gitlab-ci.yml, or include it from there. It needs no list of stages.
# `faultline init --server NAME --shards N` writes this file for a real server.
# For a nightly run on fresh seeds, create a pipeline schedule for the project.

# The settings are in this file because unprotected branches and forks do not get a project's protected variables.
variables:
  # The URL of a Faultline archive that ends in .tar.gz, or the git URL of its source. Either is cached.
  FAULTLINE_URL: ""
  # FAULTLINE_REF is the version, for a git URL: the commit, tag or branch to build.
  FAULTLINE_REF: ""
  # FAULTLINE_BUILD_SERVER, in a server's repository, is a shell command that installs a compiler and builds the
  # current folder into the file "$1". If FAULTLINE_BUILD_SERVER is empty, changes to the server are not tested.
  FAULTLINE_BUILD_SERVER: { value: "", expand: false }

# One pipeline for each change: the merge request's if there is one. An including file's own rules replace these.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH && $CI_OPEN_MERGE_REQUESTS
      when: never
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - when: always

faultline build:
  stage: test
  image: { name: "mambaorg/micromamba:2-debian12", entrypoint: [""], docker: { user: root } } # micromamba supplies the compiler.
  timeout: 30 minutes
  cache:
    key: faultline
    paths: [faultline-cache]
  script:
    - |
      apt-get -qq update
      apt-get -qq -y install --no-install-recommends git curl ca-certificates >/dev/null
      version=${FAULTLINE_REF:-HEAD}
      case ${FAULTLINE_URL:?is empty at the top of this file, expected the URL of an archive or of a git repository} in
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
      rm -rf ~/.faultline && mkdir ~/.faultline
      tar -xzf faultline.tar.gz -C ~/.faultline --strip-components=1
      ~/.faultline/bin/faultline version || { # The loader names the version that it lacks.
          echo "this archive of Faultline does not start with $(getconf GNU_LIBC_VERSION); build it on the job's system, or use a git URL"
          exit 2
      }
      PATH=$HOME/.faultline/bin:$PATH
    - sh "$(faultline version --job-script)" --fetch-memory
  artifacts: # All shards thus get the same memory.
    paths: [faultline.tar.gz, faultline-night]
    expire_in: 1 day

faultline shards:
  stage: test
  image: debian:12
  timeout: 1 hour
  needs: [faultline build]
  parallel: 4 # The number of shards.
  script:
    - rm -rf ~/.faultline && mkdir ~/.faultline
    - tar -xzf faultline.tar.gz -C ~/.faultline --strip-components=1
    - PATH=$HOME/.faultline/bin:$PATH
    # What is tested is fetched here.
    # The merge job reports violations. Only invalid input (status 2) fails here.
    - sh "$(faultline version --job-script)" --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL"
  artifacts:
    when: always
    paths: [faultline-parts]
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
    - sh "$(faultline version --job-script)" --merge
  after_script: # At night, this stores the failures in the project's package registry. A cache could lose them.
    - PATH=$HOME/.faultline/bin:$PATH
    - sh "$(faultline version --job-script)" --store-memory
  artifacts:
    when: always
    paths: [faultline-report]
    reports:
      junit: faultline-report/*.xml

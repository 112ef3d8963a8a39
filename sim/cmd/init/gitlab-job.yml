# Runs Faultline on every change. `faultline init --ci gitlab --shards N` writes a pipeline for several machines.
# For a nightly run on fresh seeds, create a pipeline schedule for the project.
variables:
  # The URL of a Faultline archive that ends in .tar.gz, or the git URL of its source. Either is cached.
  FAULTLINE_URL: ""
  # FAULTLINE_REF is the version, for a git URL: the commit, tag or branch to build.
  FAULTLINE_REF: ""

faultline:
  image: { name: "mambaorg/micromamba:2-debian12", entrypoint: [""], docker: { user: root } } # micromamba supplies the compiler.
  timeout: 1 hour
  cache: { key: faultline, paths: [faultline-cache], when: always }
  script:
    - |
      apt-get -qq update && apt-get -qq -y install --no-install-recommends git curl ca-certificates >/dev/null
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
      rm -rf ~/.faultline && mkdir ~/.faultline
      tar -xzf "faultline-cache/$version" -C ~/.faultline --strip-components=1
      ~/.faultline/bin/faultline version || { # The loader names the version that it lacks.
          echo "this archive of Faultline does not start with $(getconf GNU_LIBC_VERSION); build it on the job's system, or use a git URL"
          rm -r faultline-cache && exit 2
      }
      PATH=$HOME/.faultline/bin:$PATH
    - sh "$(faultline version --job-script)" --fetch-memory
    # What is tested is fetched here.
    - sh "$(faultline version --job-script)"
  after_script: # At night, this stores the failures in the project's package registry. A cache could lose them.
    - PATH=$HOME/.faultline/bin:$PATH
    - sh "$(faultline version --job-script)" --store-memory
  artifacts:
    when: always
    paths: [faultline-report]
    reports:
      junit: faultline-report/*.xml

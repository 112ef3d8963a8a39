# Runs Faultline on every change. `faultline init --ci gitlab --shards N` writes a pipeline for several machines.
variables:
  # The URL of a Faultline archive that ends in .tar.gz, or the git URL of its source, which each job builds.
  FAULTLINE_URL: ""
  # With a git URL, the commit, tag or branch to build.
  FAULTLINE_REF: ""

faultline:
  image: debian:12
  timeout: 1 hour
  script:
    - |
      apt-get -qq update && apt-get -qq -y install --no-install-recommends git curl ca-certificates >/dev/null
      source=$(mktemp -d)
      case ${FAULTLINE_URL:?is empty at the top of this file, expected the URL of an archive or of a git repository} in
      *.tar.gz* | *.tgz*) curl -fsSL --retry 3 -o "$source/faultline.tar.gz" "$FAULTLINE_URL" ;;
      *)
          git clone -q "$FAULTLINE_URL" "$source"
          git -C "$source" checkout -q "${FAULTLINE_REF:-HEAD}" --
          sh "$source/scenarios/build.sh" "$source/faultline.tar.gz"
          ;;
      esac
      rm -rf ~/.faultline faultline-report && mkdir ~/.faultline faultline-report
      tar -xzf "$source/faultline.tar.gz" -C ~/.faultline --strip-components=1
      PATH=$HOME/.faultline/bin:$PATH
    # The commands go here.
  artifacts:
    when: always
    paths: [faultline-report]
    reports:
      junit: faultline-report/*.xml

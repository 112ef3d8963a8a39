# Runs Faultline on every change. `faultline init --shards N` writes a workflow for several machines.
name: faultline
on: [push, pull_request]
permissions:
  contents: read
env:
  # The URL of a Faultline archive that ends in .tar.gz, or the git URL of its source, which each job builds.
  FAULTLINE_URL: ""
  # With a git URL, the commit, tag or branch to build.
  FAULTLINE_REF: ""
jobs:
  faultline:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - name: install faultline
        run: |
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
          echo "$HOME/.faultline/bin" >>"$GITHUB_PATH"
      # The commands go here.
      - name: upload the reports
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with: { name: faultline-report, path: faultline-report, if-no-files-found: ignore }

#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# kubernetes.sh FILE: validate a manifest's field names, types and values against the Kubernetes
# models, without a cluster. Needs node and the npm registry.
set -eu
manifest=$(realpath -e "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
echo '{"private": true}' >package.json
npm install --silent --no-audit --no-fund kubernetes-models@4.5.1 typescript@5 yaml@2 @types/node@20

cat >check.js <<'JS'
// Each document as a literal of its type, for the compiler, and as an object that checks itself.
const fs = require("fs");
const yaml = require("yaml");
const documents = yaml.parseAllDocuments(fs.readFileSync(process.argv[2], "utf8")).map((one) => one.toJS());
const lines = documents.map((one, i) => {
  const folder = one.apiVersion === "v1" ? "v1" : one.apiVersion;
  const model = require(`kubernetes-models/${folder}/${one.kind}`)[one.kind];
  new model(one).validate();
  return `import { I${one.kind} as T${i} } from "kubernetes-models/${folder}/${one.kind}";
export const d${i}: T${i} = ${JSON.stringify(one, null, 1)};`;
});
fs.writeFileSync("manifest.ts", lines.join("\n"));
console.log(`${documents.length} documents`);
JS
# check FILE
check() {
    node check.js "$1" && npx tsc --noEmit --strict --skipLibCheck --module node16 --moduleResolution node16 manifest.ts
}
check "$manifest"

# The validator must reject a misspelt field and a value of the wrong type.
sed 's/completionMode:/completionMod:/' "$manifest" >misspelt.yml
sed 's/completions: [0-9]*/completions: many/' "$manifest" >wrong.yml
for file in misspelt.yml wrong.yml; do
    if check "$file" >said 2>&1; then
        echo "kubernetes: found no complaint about $file, expected one"
        exit 1
    fi
done
echo "kubernetes: the manifest is one"

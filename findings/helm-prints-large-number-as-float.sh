#!/bin/bash
# Helm reads a number in a values file as a float, and the same number in --set as an integer. A template that prints the
# value therefore works when it is tried with --set, and gives a program "1.4e+07" from a file. toJson prints the digits.
# Seen with Helm 4.2.0:   file 1.4e+07 14000000   set 14000000 14000000
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
micromamba create -qy -p "$work/tools" --override-channels -c conda-forge kubernetes-helm=4.2.0 >/dev/null
mkdir -p chart/templates
printf 'apiVersion: v2\nname: chart\nversion: 1.0.0\n' >chart/Chart.yaml
echo 'printed: {{ .Values.timeout }} {{ toJson .Values.timeout }}' >chart/templates/text.yaml
echo 'timeout: 14000000' >values.yaml
printed() { tools/bin/helm template chart "$@" | sed -n 's/^printed: //p'; }
seen="file $(printed --values values.yaml)   set $(printed --set timeout=14000000)"
echo "$seen"
[[ $seen == "file 1.4e+07 14000000   set 14000000 14000000" ]]

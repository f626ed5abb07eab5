#!/bin/sh
# Regenerates the certificates of the tests. Their keys protect nothing.
set -e
cd "$(dirname "$0")"
key="-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes"
issue() {
    printf '%s\n' "$2" >extensions
    openssl req $key -subj "/CN=$1" -keyout "$1.key" |
        openssl x509 -req -CA ca.pem -CAkey ca.key -CAcreateserial -days 36500 -extfile extensions -out "$1.pem"
}
openssl req -x509 $key -days 36500 -subj /CN=authority -keyout ca.key -out ca.pem
for node in n0 n1 n9; do
    issue $node subjectAltName=DNS:$node,DNS:localhost
done
issue operator extendedKeyUsage=clientAuth
rm -f ca.key ca.srl extensions

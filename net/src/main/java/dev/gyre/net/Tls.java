package dev.gyre.net;

import java.nio.file.Path;

/**
 * The PEM files with a node's certificates. They are read again when they change, so renewal needs no restart.
 *
 * @param certificate the node's certificate, followed by any intermediate ones; its DNS names are the node's id and the
 *     hosts at which clients reach it
 * @param key its private key: RSA, EC or Ed25519, in PKCS#8, PKCS#1 or SEC1, without a password
 * @param authorities the authorities that issue the certificates of nodes
 */
public record Tls(Path certificate, Path key, Path authorities) {}

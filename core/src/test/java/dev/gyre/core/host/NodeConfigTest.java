package dev.gyre.core.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigTest {
    private static final String SERVER = "--node n0 --listen localhost:1 ";

    @TempDir
    private Path folder = Path.of("");

    private static List<String> words(String line) {
        return line.isBlank() ? List.of() : List.of(line.strip().split(" +"));
    }

    private static NodeConfig read(String line) {
        return NodeConfig.read(words(line), Map.of());
    }

    @Test
    void raftFindsItsVariablesAmongTheArgumentsUnlessAFlagOverridesThem() {
        var environment = Map.of("GYRE_CLUSTER_STATE", "existing", "GYRE_RAFT_ELECTION_TIMEOUT", "2s");

        var config = NodeConfig.read(words("--node n0 --listen localhost:1 --cluster-state new"), environment);

        assertThat(config.serviceArguments())
                .containsExactly("--cluster-state", "new", "--raft-election-timeout", "2s");
        assertThatThrownBy(() -> NodeConfig.read(words("--listen localhost:1"), Map.of("GYRE_CLUSTER_STATE", "old")))
                .hasMessage("GYRE_CLUSTER_STATE must be new or existing, not \"old\"");
    }

    @Test
    void misspeltVariableForTheClusterStateIsRefused() {
        var config = NodeConfig.read(words("--listen localhost:1"), Map.of("GYRE_CLUSTERSTATE", "existing"));

        assertThatThrownBy(config::check).hasMessageContaining("did you mean GYRE_CLUSTER_STATE?");
    }

    private Path file(String text) throws IOException {
        return Files.writeString(folder.resolve("node.conf"), text);
    }

    private NodeConfig withLine(String line) throws IOException {
        return read(SERVER + "--config " + file(line + "\n"));
    }

    private String store(String name) throws IOException {
        Files.writeString(
                Files.createDirectories(folder.resolve(name).resolve("n0")).resolve("log"), "data");
        return folder.resolve(name).toString();
    }

    @Test
    void flagsTakeAValueAfterAnEqualsSignAndTheServiceKeepsItsOwnAsTheyAre() {
        var config = read("--copies=3 --listen=localhost:1 --peers=n1=a:1 --insecure=false word --data-dir=~/d -v");

        assertThat(config.isNetwork()).isTrue();
        assertThat(config.value("--peers")).contains("n1=a:1");
        assertThat(config.value("--insecure")).contains("false");
        assertThat(config.value("--data-dir")).contains(System.getProperty("user.home") + "/d");
        assertThat(config.serviceArguments()).containsExactly("--copies=3", "word", "-v");
    }

    @Test
    void flagsOfReplicatedServicesArriveAsSeparateWords() {
        assertThat(read("--join=true --state-quota=1G").serviceArguments())
                .containsExactly("--join", "--state-quota", "1G");
        assertThat(read("--join=false").serviceArguments()).isEmpty();
        assertThat(read("--join=other:80").serviceArguments()).containsExactly("--join=other:80");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --node n0 --listen a:1 --peer n1=b:1     | unknown flag --peer; did you mean --peers?
            --node n0 --listen a:1 -peers n1=b:1     | unknown flag -peers; did you mean --peers?
            --node n0 --listen a:1 –peers n1=b:1     | unknown flag –peers; did you mean --peers?
            --node n0 --listen a:1 --tls_cert x.pem  | unknown flag --tls_cert; did you mean --tls-cert?
            --node n0 --listen a:1 --clsuter=shop    | unknown flag --clsuter; did you mean --cluster?
            --node n0 --listen a:1 --jion            | unknown flag --jion; did you mean --join?
            --datadir data                           | unknown flag --datadir; did you mean --data-dir?
            --node n0 --lisen a:1                    | unknown flag --lisen; did you mean --listen?
            --peers n1=b:1                           | --listen is missing: --peers would have no effect
            --node n0 --http a:1                     | --listen is missing: --node, --http would have no effect
            --config missing.conf                    | the configuration file missing.conf cannot be read: there is no
            --listen a:1 --config .                  | the configuration file . cannot be read: it is a folder
            --data-dir --listen a:1                  | --data-dir needs a value
            --data-dir=                              | --data-dir is empty
            --listen a:1 --listen=a:2                | --listen is given twice
            """)
    void mistakeIsRefused(String line, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(line).check())
                .withMessageStartingWith(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--nodes 3",
                "--mode fast",
                "--peer upstream:80",
                "--https true",
                "--auth-token secret",
                "--meta-dir m",
                "--min-connections 2",
                "--idle-timeout 5m",
                "--probes 3",
                "--json"
            })
    void ownFlagThatResemblesAHostFlagReachesTheService(String own) {
        for (var host : List.of(SERVER, "")) {
            var config = read(host + own);
            config.check();

            assertThat(config.serviceArguments()).isEqualTo(words(own));
        }
    }

    @Test
    void doubtfulFlagGivesAWarningUntilTheServiceClaimsIt() {
        assertThat(read(SERVER + "--idle-timeout 5m").check())
                .singleElement()
                .asString()
                .startsWith("the host ignores --idle-timeout");
        assertThat(read("--http 8080").check()).singleElement().asString().contains("the host ignores --http");
        assertThat(read("--http 8080 --datadir d --service-flags=http,--datadir")
                        .check())
                .isEmpty();
        assertThat(new NodeConfig(words("--http 8080 --datadir d"), Map.of(), Set.of("--http", "--datadir")).check())
                .isEmpty();
    }

    @Test
    void commonNameGoesToBothUnlessTheServiceClaimsIt() {
        var line = SERVER + "--idle-timeout 500";
        var shared = read(line);
        var declared = new NodeConfig(words(line), Map.of("GYRE_IDLE_TIMEOUT", "7"), Set.of("--idle-timeout"));
        var listed = read(line + " --service-flags idle-timeout");

        assertThat(shared.value("--idle-timeout")).contains("500");
        assertThat(declared.value("--idle-timeout")).contains("7");
        assertThat(listed.value("--idle-timeout")).isEmpty();
        assertThat(List.of(shared, declared, listed))
                .allMatch(config -> config.serviceArguments().equals(words("--idle-timeout 500")));
    }

    @ParameterizedTest
    @CsvSource({
        "GYRE_JOB_WORKER, did you mean GYRE_JOB_WORKERS?",
        "GYRE_SNAPSHOT, did you mean GYRE_JOB_SNAPSHOTS?",
        "GYRE_ELECTION_TIMEOUT, did you mean GYRE_RAFT_ELECTION_TIMEOUT?",
        "GYRE_STATEQUOTA, did you mean GYRE_STATE_QUOTA?",
        "GYRE_STATE, because GYRE_JOB_STATE is set too"
    })
    void ignoredVariableOfAReplicaOrJobIsReported(String variable, String advice) {
        var environment = Map.of(variable, "1", "GYRE_JOIN", "true", "GYRE_JOB_STATE", "heap");
        assertThat(NodeConfig.read(words(SERVER), environment).check())
                .singleElement()
                .asString()
                .contains(advice);
    }

    @ParameterizedTest
    @CsvSource({
        "GYRE_TLS_KEY, -----BEGIN PRIVATE KEY----- c2Vj/SECRET -----END PRIVATE KEY-----",
        "GYRE_AUTH_TOKENS, operator admin SECRET",
        "GYRE_AUTH_TOKENS, 0123456789abcdefSECRET",
        "GYRE_DATA_DIR, s3://user:SECRET@bucket/prefix"
    })
    void secretInPlaceOfAPathIsRefusedAndNotRepeated(String variable, String value) {
        assertThatThrownBy(() ->
                        NodeConfig.read(words(SERVER), Map.of(variable, value)).check())
                .hasMessageContaining(variable)
                .hasMessageNotContaining("SECRET");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--insecure", "--join"})
    void switchThatIsFollowedByFalseIsNotTurnedOn(String flag) {
        assertThatThrownBy(() -> NodeConfig.read(words(SERVER + " " + flag + " false"), Map.of()))
                .hasMessageContaining(flag + "=false");
    }

    @Test
    void dataFolderThatIsTheNodesOwnSubfolderIsReported(@TempDir Path data) throws IOException {
        var own = Files.createDirectory(data.resolve("n0"));
        var line = words(SERVER + " --data-dir " + own);
        assertThat(NodeConfig.read(line, Map.of()).check()).isEmpty();

        Files.writeString(own.resolve("raft.log"), "entries");

        assertThat(NodeConfig.read(line, Map.of()).check())
                .singleElement()
                .asString()
                .contains(own.resolve("n0").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--auth", "--token-file"})
    void flagThatOtherProgramsUseForAuthenticationIsReported(String flag) {
        assertThat(NodeConfig.read(words(SERVER + " " + flag + " tokens"), Map.of())
                        .check())
                .singleElement()
                .asString()
                .contains("resembles --auth-tokens");
    }

    @Test
    void misspeltVariableGivesAWarningAndOthersDoNot() {
        var environment =
                Map.of("GYRE_DATADIR", "d", "GYRE_JAVA", "j", "GYRE_TOKEN", "t", "GYRE_JOB", "j", "GYRE_HOME", "h");

        assertThat(NodeConfig.read(words(SERVER), environment).check())
                .containsExactly("the variable GYRE_DATADIR is ignored; did you mean GYRE_DATA_DIR?");
    }

    @ParameterizedTest
    @CsvSource({
        "GYRE_AUTH_TOKEN, GYRE_AUTH_TOKENS",
        "GYRE_AUTHTOKENS, GYRE_AUTH_TOKENS",
        "gyre_auth_tokens, GYRE_AUTH_TOKENS",
        "GYRE_AUTH_CLIENT, GYRE_AUTH_CLIENTS",
        "GYRE_TLS_CRT, GYRE_TLS_CERT",
        "GYRE_TLS_CLIENTCA, GYRE_TLS_CLIENT_CA"
    })
    void misspeltVariableForSecurityIsRefusedWhateverItsValue(String name, String meant) {
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        NodeConfig.read(words(SERVER), Map.of(name, "s3cret")).check())
                .withMessageContainingAll(name, meant)
                .withMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"GYRE_AUTH", "GYRE_AUHT_TOKEN", "GYRE_AUTH_TOKENS_FILE", "GYRE_AUTH_TOKEN_FILE"})
    void variableThatResemblesOneForSecurityIsRefusedIfItNamesAFile(String name) throws IOException {
        var tokens = file("").toString();

        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        NodeConfig.read(words(SERVER), Map.of(name, tokens)).check())
                .withMessageContainingAll(name, "GYRE_AUTH_TOKENS");
        assertThat(NodeConfig.read(words(SERVER), Map.of(name, "on")).check()).hasSize(1);
        assertThat(NodeConfig.read(words(SERVER + " --auth-tokens " + tokens), Map.of(name, tokens))
                        .check())
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GYRE_TLS_CERTIFICATE", "GYRE_SSL_KEYSTORE", "GYRE_AUTH_FILE", "GYRE_TOKENS"})
    void anyOtherVariableForSecurityIsRefusedIfItNamesAFile(String name) throws IOException {
        var environment = Map.of(name, file("").toString());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeConfig.read(words(SERVER), environment).check())
                .withMessageContaining(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GYRE", "GYRE_TLS", "GYRE_AUTH", "GYRE_AUTH_TOKENS"})
    void variablesOfAKubernetesServiceAreNotRefused(String service) {
        var environment = Map.of(
                service + "_SERVICE_HOST", "10.0.0.1",
                service + "_SERVICE_PORT", "7000",
                service + "_PORT", "tcp://10.0.0.1:7000",
                service + "_PORT_7000_TCP", "tcp://10.0.0.1:7000");

        assertThatCode(() -> NodeConfig.read(words(SERVER), environment).check())
                .doesNotThrowAnyException();
    }

    @Test
    void helpIsAnsweredWhateverElseIsWrongUnlessItIsTheServicesOwn() {
        assertThat(read("--help --config missing.conf --data-dir").isHelp()).isTrue();
        assertThat(new NodeConfig(words("--help"), Map.of(), Set.of("--help")).serviceArguments())
                .containsExactly("--help");
    }

    @Test
    void fileWithoutListenIsRefusedUnlessItIsTheServicesOwn() throws IOException {
        var line = "--config " + file("node=n0\ndata-dir=d\n");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(line).check())
                .withMessageStartingWith("--listen ");

        file("colour=red\nsize=3\ndata-dir=d\n");
        assertThat(read(line).check()).hasSize(1);
        assertThat(read(line).isSet("--data-dir")).isFalse();
        assertThat(read(line).serviceArguments()).isEqualTo(words(line));
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8,true",
        "UTF-16LE,true",
        "UTF-16BE,true",
        "UTF-32LE,true",
        "UTF-32BE,true",
        "UTF-16LE,false",
        "UTF-16BE,false",
        "ISO-8859-1,false"
    })
    void fileIsReadInAnyEncoding(String charset, boolean hasMark) throws IOException {
        var text = (hasMark ? "\uFEFF" : "") + "listen=localhost:1\r\n# für später\r\ncluster=café\r\n";
        var config = read("--config " + Files.writeString(folder.resolve("f"), text, Charset.forName(charset)));

        assertThat(config.isNetwork()).isTrue();
        assertThat(config.value("--listen")).contains("localhost:1");
        assertThat(config.value("--cluster")).contains("café");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tls-key=my key",
                "  tls-key = my key \t",
                "tls-key: my key",
                "tls-key my key",
                "tls-key=\"my key\"",
                "tls-key='my key' # why",
                "tls-key=“my key”",
                "tls-key=my key # it's C:\\here\\",
                "tls-key=my key\u00A0",
                "tls-key=my\\ k\\u0065y",
                "tls-key=my \\\n    key",
                "tls-key=other\n; comment\ntls-key=my key"
            })
    void valueIsReadAsPeopleWriteIt(String line) throws IOException {
        assertThat(withLine(line).value("--tls-key")).contains("my key");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a#b               | a#b
            "a # b"           | a # b
            localhost\\:7000  | localhost:7000
            C:\\temp\\new\\   | C:\\temp\\new\\
            C:\\users\\kv     | C:\\users\\kv
            C\\:\\\\temp      | C:\\temp
            \\\\server\\share | \\\\server\\share
            """)
    void hashesAndBackslashesKeepTheirMeaning(String written, String meant) throws IOException {
        assertThat(withLine("cluster=" + written + "\nhttp=a:1").value("--cluster"))
                .contains(meant);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            datadir=d          | unknown setting "datadir"; did you mean data-dir?
            GYRE_PEERS=n1=a:1  | unknown setting "GYRE_PEERS"; did you mean peers?
            [server]           | unknown setting "[server]"; each line is name=value
            data-dir="d        | the value of data-dir opens a quote
            auth-tokens=       | auth-tokens is empty
            data-dir=C:\\data  | data-dir is the Windows path C:\\data
            """)
    void wrongLineIsRefusedWithItsNumber(String line, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> withLine("# first\n" + line))
                .withMessageContaining("node.conf, line 2: " + message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"data ", "data # the disk"})
    void dataInAFolderNamedAfterTheUntidySettingIsNeverLeftBehind(String name) throws IOException {
        var untidy = "data-dir=" + folder + "/" + name;
        assertThat(withLine(untidy).value("--data-dir")).contains(folder + "/data");

        var odd = store(name);
        assertThat(withLine(untidy).value("--data-dir")).contains(odd);
        assertThat(withLine(untidy).check()).singleElement().asString().contains("stays in use");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> withLine("data-dir=" + folder + "/data"))
                .withMessageContaining("but [" + odd + "] does");

        store("data");
        assertThatIllegalArgumentException().isThrownBy(() -> withLine(untidy)).withMessageStartingWith("both ");
    }

    @Test
    void variableFromAFileWithWindowsLineEndsKeepsItsFolderToo() throws IOException {
        var odd = store("data\r");

        assertThat(NodeConfig.read(List.of(), Map.of("GYRE_DATA_DIR", odd)).value("--data-dir"))
                .contains(odd);
    }
}

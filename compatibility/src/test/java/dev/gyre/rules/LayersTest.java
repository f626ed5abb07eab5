package dev.gyre.rules;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import dev.gyre.testsupport.EveryCommit;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the structure that ARCHITECTURE.md describes: dependencies between modules, and between the packages of a
 * module, point in one direction.
 */
@EveryCommit
class LayersTest {
    private static final JavaClasses CLASSES = Project.classes();

    /** The HTTP front end of a running job. The dataflow itself does not depend on it. */
    private static final String JOB_SERVER = "dev.gyre.stream.http..";

    /**
     * The entry points that assemble the internal packages of their module. They share a root package with the value
     * types that those packages use, so they count as a layer of their own, which is named {@code facade}.
     */
    private static final Set<String> FACADES = Set.of(
            "dev.gyre.core.simulation.Simulation",
            "dev.gyre.core.simulation.SimulationRun",
            "dev.gyre.core.simulation.SimulatedCluster",
            "dev.gyre.core.simulation.SimulatedWorkload",
            "dev.gyre.core.simulation.Scenario",
            "dev.gyre.core.simulation.ScenarioRunner",
            "dev.gyre.core.simulation.ScenarioScript",
            "dev.gyre.core.simulation.ScenarioWorld",
            "dev.gyre.core.simulation.SimulatedRole",
            "dev.gyre.core.simulation.SimulatedClient",
            "dev.gyre.core.simulation.SimulatedHistory",
            "dev.gyre.core.simulation.HistoryViolation",
            "dev.gyre.core.simulation.PlannedFaults",
            "dev.gyre.core.simulation.Roles",
            "dev.gyre.core.simulation.Layout",
            "dev.gyre.core.simulation.SimulatedNodes",
            "dev.gyre.core.simulation.Operator",
            "dev.gyre.core.simulation.Operators",
            "dev.gyre.core.simulation.MemberSurvey",
            "dev.gyre.core.simulation.ScriptedFaults",
            "dev.gyre.core.simulation.SweepSummary",
            "dev.gyre.core.simulation.Attempt",
            "dev.gyre.core.simulation.RunLog",
            "dev.gyre.core.simulation.FailureReport",
            "dev.gyre.raft.RaftService",
            "dev.gyre.raft.RaftGroups",
            "dev.gyre.raft.replicated.ReplicatedNode",
            "dev.gyre.raft.replicated.GroupAdmin",
            "dev.gyre.replica.Replica",
            "dev.gyre.replica.ReplicaClient",
            "dev.gyre.replica.ReplicaService",
            "dev.gyre.replica.ReplicaSpec",
            "dev.gyre.replica.ReplicaTraining",
            "dev.gyre.replica.NodeClient",
            "dev.gyre.replica.Election",
            "dev.gyre.stream.io.CompleteFiles",
            "dev.gyre.stream.io.FileSink",
            "dev.gyre.stream.io.FileSource",
            "dev.gyre.stream.io.SharedFolders",
            "dev.gyre.stream.io.TextFiles",
            "dev.gyre.net.NetNode",
            "dev.gyre.net.NetHost",
            "dev.gyre.net.NetClient");

    /** Returns the package of a class, or {@code facade} below that package if it is part of a facade. */
    private static String layerOf(JavaClass type) {
        var topLevelName = type.getName().replaceFirst("\\$.*", "");
        return type.getPackageName() + (FACADES.contains(topLevelName) ? ".facade" : "");
    }

    /**
     * Asserts that a module consists of exactly the given layers, and that none of them uses one that is listed before
     * it. The empty name stands for the root package.
     */
    private static void assertLayers(String root, String... topDown) {
        var layers = Stream.of(topDown)
                .map(name -> name.isEmpty() ? root : root + "." + name)
                .toList();
        var classes = CLASSES.stream()
                .filter(type -> type.getName().startsWith(root + "."))
                .toList();
        assertThat(classes.stream().map(LayersTest::layerOf).distinct()).containsExactlyInAnyOrderElementsOf(layers);
        var upwards = classes.stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(use -> layers.subList(0, layers.indexOf(layerOf(use.getOriginClass())))
                        .contains(layerOf(use.getTargetClass().getBaseComponentType())))
                .map(Dependency::getDescription);
        assertThat(upwards).as("dependencies on a higher layer").isEmpty();
    }

    private static void neverUses(String user, String... used) {
        noClasses()
                .that()
                .resideInAPackage(user)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(used)
                .allowEmptyShould(true)
                .check(CLASSES);
    }

    @Test
    void modulesDependOnEarlierOnesAlone() {
        neverUses(
                "dev.gyre.core..",
                "dev.gyre.raft..",
                "dev.gyre.stream..",
                "dev.gyre.net..",
                "dev.gyre.examples..",
                "dev.gyre.maelstrom..",
                "dev.gyre.bench..");
        neverUses(
                "dev.gyre.raft..",
                "dev.gyre.stream..",
                "dev.gyre.net..",
                "dev.gyre.examples..",
                "dev.gyre.maelstrom..");
        neverUses("dev.gyre.stream..", "dev.gyre.net..", "dev.gyre.examples..", "dev.gyre.maelstrom..");
        neverUses(
                "dev.gyre.net..",
                "dev.gyre.raft..",
                "dev.gyre.stream..",
                "dev.gyre.examples..",
                "dev.gyre.maelstrom..");
        neverUses(
                "dev.gyre.junit..",
                "dev.gyre.raft..",
                "dev.gyre.stream..",
                "dev.gyre.net..",
                "dev.gyre.examples..",
                "dev.gyre.maelstrom..");
        for (var module : List.of("core", "raft", "stream", "net", "junit", "workloads")) {
            neverUses("dev.gyre." + module + "..", "dev.gyre.admin..", "dev.gyre.replica..");
        }
        neverUses("dev.gyre.replica..", "dev.gyre.stream..", "dev.gyre.examples..", "dev.gyre.maelstrom..");
        neverUses("dev.gyre.admin..", "dev.gyre.stream..", "dev.gyre.examples..", "dev.gyre.maelstrom..");
        neverUses("dev.gyre.examples..", "dev.gyre.maelstrom..", "dev.gyre.core.codec..", "dev.gyre.core.loop..");
    }

    @Test
    void packagesOfCoreBuildOnEachOther() {
        noClasses()
                .that()
                .resideInAnyPackage("dev.gyre.core", "dev.gyre.core.retry")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage("dev.gyre.core.*..").and(not(resideInAnyPackage("dev.gyre.core.retry"))))
                .check(CLASSES);
        neverUses(
                "dev.gyre.core.types..",
                "dev.gyre.core.codec..",
                "dev.gyre.core.loop..",
                "dev.gyre.core.host..",
                "dev.gyre.core.kv..");
        neverUses("dev.gyre.core.codec..", "dev.gyre.core.loop..", "dev.gyre.core.host..", "dev.gyre.core.kv..");
        neverUses("dev.gyre.core.loop..", "dev.gyre.core.host..", "dev.gyre.core.kv..");
        neverUses("dev.gyre.core.kv..", "dev.gyre.core.loop..", "dev.gyre.core.host..");
        neverUses("dev.gyre.core.history..", "dev.gyre.core.*..");
        neverUses("dev.gyre.core.checker..", "dev.gyre.core.loop..", "dev.gyre.core.host..", "dev.gyre.core.kv..");
    }

    /** {@code Accessors} says why the encodings of values need it. */
    @Test
    void onlySimulationsAndTheEncodingsOfValuesReadClassFiles() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.gyre.core.inspection")
                .and()
                .haveNameNotMatching("dev[.]gyre[.]core[.](audit[.](RunAudit|CallbackAudit)|explain[.]PayloadOrigins"
                        + "|json[.]Bean|codec[.]ImplicitCreators)([$].*)?")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("dev.gyre.core.inspection", "org.objectweb.asm..")
                .check(CLASSES);
        neverUses("dev.gyre.core.loop..", "dev.gyre.core.audit..", "dev.gyre.core.explain..");
    }

    @Test
    void packagesOfRaftAreLayered() {
        assertLayers(
                "dev.gyre.raft",
                "replicated.facade",
                "catalogue",
                "adapter",
                "comparison",
                "engine",
                "admin",
                "membership",
                "replicated",
                "facade",
                "node",
                "group",
                "bootstrap",
                "proposal",
                "apply",
                "shared",
                "",
                "session",
                "wire",
                "storage",
                "core");
    }

    @Test
    void packagesOfStreamAreLayered() {
        assertLayers(
                "dev.gyre.stream",
                "http",
                "testing",
                "",
                "local",
                "routes",
                "node",
                "monitor",
                "handle",
                "lookup",
                "query",
                "hosted",
                "worker",
                "transport",
                "checkpoint",
                "stage",
                "graph",
                "manifest",
                "table",
                "process",
                "io.facade",
                "files",
                "io",
                "legacy",
                "window",
                "operator",
                "time",
                "disk",
                "state",
                "autoscale",
                "metrics",
                "control",
                "exchange",
                "snapshot",
                "rows",
                "writeahead",
                "async",
                "errors",
                "codec",
                "types",
                "connector",
                "api");
    }

    @Test
    void packagesOfNetAreLayered() {
        assertLayers(
                "dev.gyre.net",
                "facade",
                "training",
                "host",
                "client",
                "metrics",
                "http",
                "gateway",
                "peer",
                "security",
                "channel",
                "");
    }

    @Test
    void packagesOfReplicaAreLayered() {
        assertLayers("dev.gyre.replica", "facade", "thread", "lead", "client", "node", "state", "legacy", "wire", "");
    }

    @Test
    void rootPackagesHoldOnlyPublicTypes() {
        classes()
                .that()
                .resideInAnyPackage("dev.gyre.raft", "dev.gyre.stream", "dev.gyre.net", "dev.gyre.replica")
                .and()
                .areTopLevelClasses()
                .and()
                .doNotHaveSimpleName("package-info")
                .and()
                // These read the package-private values of the settings classes, which would otherwise have to be
                // public.
                .haveNameNotMatching(".*[.](SettingsParser|RoleSettings|ClusterLaunch|JobOverrides|ReplicaTraining)")
                .should()
                .bePublic()
                .check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        var byLayer = new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return type.getName().startsWith("dev.gyre.")
                        ? SliceIdentifier.of(layerOf(type))
                        : SliceIdentifier.ignore();
            }

            @Override
            public String getDescription() {
                return "packages";
            }
        };
        slices().assignedFrom(byLayer).should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void socketsBelongToHosts() {
        neverUses("dev.gyre.raft..", "java.net..");
        noClasses()
                .that()
                .resideInAPackage("dev.gyre.stream..")
                .and()
                .resideOutsideOfPackage(JOB_SERVER)
                .should()
                .dependOnClassesThat(resideInAnyPackage("java.net..", "com.sun.net.httpserver..", JOB_SERVER)
                        .and(not(belongToAnyOf(URISyntaxException.class, URLEncoder.class, URLDecoder.class)))
                        .and(not(equivalentTo(URI.class)))) // a value that jobs may keep in their state
                .check(CLASSES);
    }
}

package dev.gyre.kafka;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** A user of the test brokers' secured listener, who has no permissions at first. */
record TestUser(String brokers, String name) {
    static final String LOGIN_MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule";
    static final String PASSWORD = "only-for-tests";

    /** Creates a user who is named after a topic. */
    static TestUser of(TestTopic topic) {
        var user = new TestUser(topic.brokers(), "user-" + topic.name());
        var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        TestTopic.ask(
                user.brokers,
                admin -> admin.alterUserScramCredentials(
                                List.of(new UserScramCredentialUpsertion(user.name, scram, PASSWORD)))
                        .all());
        return user;
    }

    Map<String, String> login() {
        return login(PASSWORD);
    }

    Map<String, String> login(String password) {
        return Map.of(
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "SCRAM-SHA-256",
                "sasl.jaas.config",
                        LOGIN_MODULE + " required username=\"" + name + "\" password=\"" + password + "\";");
    }

    /** Grants operations on all resources whose names begin with {@code prefix}. */
    TestUser grant(ResourceType type, String prefix, AclOperation... operations) {
        var resource = new ResourcePattern(type, prefix, PatternType.PREFIXED);
        var rules = List.of(operations).stream()
                .map(operation -> new AclBinding(
                        resource, new AccessControlEntry("User:" + name, "*", operation, AclPermissionType.ALLOW)))
                .toList();
        TestTopic.ask(brokers, admin -> admin.createAcls(rules).all());
        Eventually.holds(() -> !TestTopic.ask(
                        brokers,
                        admin -> admin.describeAcls(rules.getLast().toFilter()).values())
                .isEmpty());
        return this;
    }

    /** Grants exactly what the manual lists for a source and an exactly-once sink. */
    TestUser grantCopy(TestTopic from, TestTopic to) {
        return grant(ResourceType.TOPIC, from.name(), AclOperation.READ)
                .grant(ResourceType.TOPIC, to.name(), AclOperation.WRITE, AclOperation.READ)
                .grant(ResourceType.TRANSACTIONAL_ID, "gyre-" + to.name(), AclOperation.WRITE)
                .grant(ResourceType.GROUP, "gyre-" + to.name(), AclOperation.READ, AclOperation.DELETE);
    }
}

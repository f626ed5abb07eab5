package dev.gyre.examples.kv;

import dev.gyre.core.RefusesUnknownFields;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.raft.replicated.Admin;
import java.util.Optional;

/**
 * The requests of {@link Operation} and {@link Copying}, as a node receives them. Each is an alias of an {@link Admin}
 * request.
 */
sealed interface Alias {
    Admin toAdmin();

    @Requires(Role.READ)
    record Status() implements Alias {
        @Override
        public Admin toAdmin() {
            return new Admin.Status();
        }
    }

    @Requires(Role.ADMIN)
    @RefusesUnknownFields
    record AddNode(String node, Optional<String> address) implements Alias {
        @Override
        public Admin toAdmin() {
            return new Admin.AddMember(node, address);
        }
    }

    @Requires(Role.ADMIN)
    record RemoveNode(String node) implements Alias {
        @Override
        public Admin toAdmin() {
            return new Admin.RemoveMember(node);
        }
    }

    @Requires(Role.ADMIN)
    record Transfer(String node) implements Alias {
        @Override
        public Admin toAdmin() {
            return new Admin.Transfer(node);
        }
    }

    @Requires(Role.ADMIN)
    record Copy(long copy, int from) implements Alias {
        @Override
        public Admin toAdmin() {
            return new Admin.Backup(copy, from);
        }
    }
}

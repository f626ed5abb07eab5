package dev.gyre.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A comparison of two versions of a Kubernetes CustomResourceDefinition. It finds the changes after which a resource
 * that was valid is refused, loses a field or has another meaning. A pattern or a validation rule may be removed but not
 * changed, because there is no general way to tell whether the new one accepts more.
 */
final class SchemaComparison {
    private static final String PRESERVES = "x-kubernetes-preserve-unknown-fields";

    private final List<String> breaks = new ArrayList<>();

    private SchemaComparison() {}

    /** Returns the breaking changes. */
    static List<String> compare(JsonNode released, JsonNode current) {
        var comparison = new SchemaComparison();
        comparison.compareDefinitions(released.path("spec"), current.path("spec"));
        return comparison.breaks;
    }

    private void compareDefinitions(JsonNode old, JsonNode now) {
        for (var name : List.of("/group", "/scope", "/names/kind", "/names/plural", "/names/singular")) {
            require(old.at(name).equals(now.at(name)), name + " has changed");
        }
        require(
                elements(now.at("/names/shortNames")).containsAll(elements(old.at("/names/shortNames"))),
                "a short name was removed");
        for (var version : old.path("versions")) {
            var name = version.path("name").asText();
            now.path("versions")
                    .valueStream()
                    .filter(other -> other.path("name").asText().equals(name)
                            && other.path("served").asBoolean())
                    .findFirst()
                    .ifPresentOrElse(
                            successor -> compareVersions(name, version, successor),
                            () -> breaks.add(name + " is no longer served"));
        }
    }

    private void compareVersions(String name, JsonNode old, JsonNode now) {
        for (var subresource : old.path("subresources").properties()) {
            require(
                    subresource.getValue().equals(now.path("subresources").path(subresource.getKey())),
                    name + ": the subresource " + subresource.getKey() + " has changed");
        }
        compareSchemas(name, old.at("/schema/openAPIV3Schema"), now.at("/schema/openAPIV3Schema"));
    }

    private void compareSchemas(String field, JsonNode old, JsonNode now) {
        if (now.isMissingNode()) {
            breaks.add(field + " was removed");
            return;
        }
        var keywords = new TreeSet<>(names(old));
        keywords.addAll(names(now));
        for (var keyword : keywords) {
            var before = old.path(keyword);
            var after = now.path(keyword);
            switch (keyword) {
                case "items" -> compareSchemas(field + "[]", before, after);
                case "properties" -> {
                    for (var name : names(before)) {
                        compareSchemas(field + "." + name, before.path(name), after.path(name));
                    }
                    require(
                            !old.path(PRESERVES).asBoolean() || names(before).containsAll(names(after)),
                            field + " restricts a field that could have any value");
                }
                default ->
                    require(
                            before.equals(after) || isWider(keyword, before, after),
                            field + ": " + keyword + " changed from " + show(before) + " to " + show(after));
            }
        }
    }

    /** Returns whether the new value of a keyword accepts everything that the old one did. */
    private static boolean isWider(String keyword, JsonNode old, JsonNode now) {
        boolean wasAdded = old.isMissingNode();
        boolean wasRemoved = now.isMissingNode();
        return switch (keyword) {
            case "description", "title", "example" -> true;
            case "required" -> elements(old).containsAll(elements(now));
            case "x-kubernetes-validations" -> old.findValuesAsText("rule").containsAll(now.findValuesAsText("rule"));
            case "enum" -> wasRemoved || (!wasAdded && elements(now).containsAll(elements(old)));
            case "minimum", "minLength", "minItems", "minProperties" ->
                wasRemoved || (!wasAdded && now.asDouble() <= old.asDouble());
            case "maximum", "maxLength", "maxItems", "maxProperties" ->
                wasRemoved || (!wasAdded && now.asDouble() >= old.asDouble());
            case "pattern" -> wasRemoved;
            case "nullable", PRESERVES -> now.asBoolean();
            default -> false;
        };
    }

    private void require(boolean isCompatible, String change) {
        if (!isCompatible) {
            breaks.add(change);
        }
    }

    private static List<String> names(JsonNode object) {
        return object.propertyStream().map(property -> property.getKey()).toList();
    }

    private static Set<JsonNode> elements(JsonNode array) {
        return array.valueStream().collect(Collectors.toSet());
    }

    private static String show(JsonNode value) {
        return value.isMissingNode() ? "none" : value.toString();
    }
}

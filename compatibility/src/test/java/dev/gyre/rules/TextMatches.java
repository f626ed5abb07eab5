package dev.gyre.rules;

import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * A search for code that inspects the text of a message. It goes by syntax: a message is the result of an accessor such
 * as {@code getMessage()}, a variable with a name such as {@code reason}, or a variable of the same method that is
 * derived from those. A search for a phrase counts whatever it is applied to.
 */
final class TextMatches extends TreeScanner<@Nullable Void, @Nullable Void> {
    private static final Set<String> SEARCHES =
            Set.of("contains", "startsWith", "endsWith", "matches", "indexOf", "lastIndexOf", "split", "replaceFirst");
    private static final String NOUNS = "(reason|notice|problem|warning|refusal|explanation|why)";
    private static final Pattern MESSAGE = Pattern.compile("\\bget(Original|Localized)?Message\\b"
            + "|\\b" + NOUNS + "s?\\(\\)(?!\\.code)"
            + "|\\(\"(reason|text|notices)\"\\)"
            + "|\\b(e|cause|failure|error|finding|" + NOUNS + ")(\\(\\))?\\.(text|toString)\\(\\)"
            + "|(Problem|RpcError)::text"
            + "|^(message|" + NOUNS + ")$");
    private static final Pattern PHRASE = Pattern.compile("\"[^\"]*[a-z]{2} [a-z]{2}[^\"]*\"");

    private final List<String> found = new ArrayList<>();

    /** For each variable of the current method, the expression that its value comes from. */
    private final Map<String, ExpressionTree> origins = new HashMap<>();

    private TextMatches() {}

    /** Returns the expressions that inspect a message, by the name of their file without its extension. */
    static SortedMap<String, List<String>> in(List<Path> sources) throws IOException {
        var compiler = ToolProvider.getSystemJavaCompiler();
        var byFile = new TreeMap<String, List<String>>();
        try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            var task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            for (var unit : task.parse()) {
                var matches = new TextMatches();
                matches.scan(unit, null);
                var name = Path.of(unit.getSourceFile().toUri())
                        .getFileName()
                        .toString()
                        .replace(".java", "");
                matches.found.forEach(match ->
                        byFile.computeIfAbsent(name, first -> new ArrayList<>()).add(match));
            }
        }
        return byFile;
    }

    private boolean isMessage(ExpressionTree expression) {
        var visited = new HashSet<ExpressionTree>();
        for (var next = expression; next != null && visited.add(next); ) {
            var code = next.toString();
            if (MESSAGE.matcher(code).find()) {
                return true;
            }
            next = origins.get(code.split("\\.", 2)[0]);
        }
        return false;
    }

    @Override
    public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
        origins.clear();
        return super.visitMethod(method, null);
    }

    @Override
    public @Nullable Void visitVariable(VariableTree variable, @Nullable Void unused) {
        if (variable.getInitializer() != null) {
            origins.put(variable.getName().toString(), variable.getInitializer());
        }
        return super.visitVariable(variable, null);
    }

    @Override
    public @Nullable Void visitMemberReference(MemberReferenceTree reference, @Nullable Void unused) {
        if (SEARCHES.contains(reference.getName().toString()) && isMessage(reference.getQualifierExpression())) {
            found.add(reference.toString());
        }
        return super.visitMemberReference(reference, null);
    }

    @Override
    public @Nullable Void visitMethodInvocation(MethodInvocationTree call, @Nullable Void unused) {
        if (call.getMethodSelect() instanceof MemberSelectTree select
                && !call.getArguments().isEmpty()) {
            var receiver = select.getExpression();
            var argument = call.getArguments().getFirst();
            if (argument instanceof LambdaExpressionTree lambda) {
                lambda.getParameters()
                        .forEach(each -> origins.put(each.getName().toString(), receiver));
            } else if (inspects(receiver, select.getIdentifier().toString(), argument)) {
                found.add(call.toString());
            }
        }
        return super.visitMethodInvocation(call, null);
    }

    private boolean inspects(ExpressionTree receiver, String method, ExpressionTree argument) {
        return switch (method) {
            case "matcher" -> isMessage(argument);
            case "equals", "equalsIgnoreCase" ->
                (argument.getKind() == Tree.Kind.STRING_LITERAL && isMessage(receiver))
                        || (receiver.getKind() == Tree.Kind.STRING_LITERAL && isMessage(argument));
            default -> SEARCHES.contains(method) && (isMessage(receiver) || isPhrase(argument));
        };
    }

    private static boolean isPhrase(ExpressionTree argument) {
        return !(argument instanceof MethodInvocationTree)
                && PHRASE.matcher(argument.toString()).find();
    }
}

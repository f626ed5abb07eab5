package dev.gyre.testsupport;

import java.util.Arrays;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/** The JUnit extension behind {@link Needs}. */
final class ProgramCondition implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getElement(), Needs.class).stream()
                .flatMap(needs -> Arrays.stream(needs.value()))
                .filter(program -> program.find().isEmpty())
                .findFirst()
                .map(missing -> ConditionEvaluationResult.disabled(missing.advice()))
                .orElse(ConditionEvaluationResult.enabled("the programs are installed"));
    }
}

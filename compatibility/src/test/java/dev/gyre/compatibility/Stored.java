package dev.gyre.compatibility;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Marks a test that takes the path of an archive of stored data. In {@link StoredTest} it runs with the oldest archive
 * of that name, that of the last release, and the newest. In {@link OtherFormatsTest} it runs with the others.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(allowZeroInvocations = true)
@ArgumentsSource(Stored.Archives.class)
@interface Stored {
    /** Returns the names of the archives. */
    String[] value();

    /** The provider of the arguments. */
    final class Archives extends AnnotationBasedArgumentsProvider<Stored> {
        @Override
        protected Stream<Arguments> provideArguments(
                ParameterDeclarations parameters, ExtensionContext context, Stored stored) {
            boolean wantsOthers = context.getRequiredTestClass() == OtherFormatsTest.class;
            return Arrays.stream(stored.value()).flatMap(archive -> {
                var samples = Sample.with(archive);
                var main = List.of(samples.getFirst(), Release.last().sample(), samples.getLast());
                return samples.stream()
                        .filter(sample -> main.contains(sample) != wantsOthers)
                        .map(sample -> Arguments.of(Named.of(
                                archive + " of " + sample, sample.folder().resolve(archive))));
            });
        }
    }
}
